package io.fci.core.explain;

import io.fci.core.state.Event;
import io.fci.core.state.GroupName;
import java.util.List;
import java.util.OptionalLong;

/// A node's loss with its failovers, a drain, or a series of failures of one group. Computed by [IncidentSummaries],
/// and never
/// stored.
///
/// @param id the revision at which it began
/// @param subject the node or group where it began, as in an [Event]
/// @param summary the cause, the groups, the outcome and the outage in one sentence
/// @param severity the highest of its events
/// @param groups those that are not online come first
/// @param outageMillis the longest total of a group that is back online
/// @param partial the history may have dropped some of its operations
public record Incident(long id, Kind kind, Outcome outcome, String subject, String summary, Event.Severity severity,
        long startedWall, long updatedWall, List<GroupName> groups, OptionalLong outageMillis, boolean partial) {
    public enum Kind {
        NODE_LOST, DRAIN, RESOURCE_FAILED, REQUIREMENT_FAILED
    }

    public enum Outcome {
        IN_PROGRESS, ENDED, FAILED
    }

    public Incident {
        groups = List.copyOf(groups);
    }
}
