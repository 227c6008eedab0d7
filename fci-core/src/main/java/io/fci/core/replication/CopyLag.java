package io.fci.core.replication;

import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import java.util.SortedMap;
import java.util.TreeMap;

/// How many bytes of the primary's log a standby has not flushed, and has not applied.
public record CopyLag(long flushBytes, long replayBytes) {
    /// Of the standbys that are connected to the primary whose status this is.
    public static SortedMap<NodeName, CopyLag> of(Group group, CopyStatus status) {
        var lags = new TreeMap<NodeName, CopyLag>();
        long offset = status.position().offset();
        group.replication().copies().forEach((node, copy) -> copy.report()
                .flatMap(report -> status.primary().map(primary -> primary.followers().get(report.dataId())))
                .ifPresent(follower -> lags.put(node, new CopyLag(Math.max(0, offset - follower.flushed()),
                        Math.max(0, offset - follower.applied())))));
        return lags;
    }
}
