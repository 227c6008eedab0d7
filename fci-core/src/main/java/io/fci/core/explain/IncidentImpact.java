package io.fci.core.explain;

import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Operation.Progress;
import io.fci.core.state.State;
import io.fci.core.status.GroupStates;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// What an incident did to one group.
///
/// @param node where it came online
/// @param outageMillis the sum of the outages that have ended
record IncidentImpact(GroupName group, Result result, Optional<NodeName> node, OptionalLong outageMillis) {
    /// The worst comes first. The words describe the end of the incident, which may be long ago.
    enum Result {
        /// Given up, until a retry or an operator starts it.
        DOWN("stayed down"),
        /// A resource was given up, while another one serves.
        DEGRADED("stayed partly down"),
        /// Stopping, starting or waiting.
        PENDING("not yet online"),
        /// Its recovery became part of a later incident.
        OVERTAKEN("met another incident before recovery"),
        /// An operator took it offline or deleted it.
        STOPPED("stopped on request"),
        /// Its later operations are under another name, if it has any.
        GONE("renamed or deleted"),
        /// It serves again, or never stopped serving.
        ONLINE("back online");

        private final String words;

        Result(String words) {
            this.words = words;
        }

        String words() {
            return words;
        }
    }

    /// @param operations of one group in one incident, oldest first
    static IncidentImpact of(State state, GroupName name, List<Operation> operations) {
        var last = operations.getLast();
        var outage = operations.stream().filter(_ -> !ChildGroups.isReplica(state, name))
.flatMapToLong(each -> each.outage().millis().stream()).reduce(Long::sum);
        return new IncidentImpact(name, result(state, name, last), last.to().or(last::from), outage);
    }

    /// Of a group that failed without an operation.
    static Optional<IncidentImpact> ofFailure(State state, Group group, long incident) {
        return Optional.of(group).filter(_ -> GroupStates.givenUpIn(state, group).equals(OptionalLong.of(incident)))
                .map(_ -> new IncidentImpact(group.name(), GroupStates.serves(group) ? Result.DEGRADED : Result.DOWN,
                        Optional.empty(), OptionalLong.empty()));
    }

    private static Result result(State state, GroupName name, Operation last) {
        if (state.group(name).isEmpty() && last.progress() instanceof Progress.Failed) {
            return Result.GONE;
        }
        var failed = state.group(name).filter(group -> group.operation().equals(OptionalLong.of(last.id()))
                && GroupStates.givenUpIn(state, group).equals(last.incident()));
        if (failed.isPresent() && !last.isRunning()) {
            return GroupStates.serves(failed.get()) ? Result.DEGRADED : Result.DOWN;
        }
        boolean stops = last.kind() == Operation.Kind.OFFLINE || last.kind() == Operation.Kind.DELETE;
        return switch (last.progress()) {
            case Progress.Running() -> stops ? Result.STOPPED : Result.PENDING;
            case Progress.Superseded _ -> Result.OVERTAKEN;
            case Progress.Succeeded() -> stops ? Result.STOPPED : Result.ONLINE;
            case Progress.Failed _ when last.outage().millis().isPresent() -> Result.ONLINE;
            case Progress.Failed _ -> last.outage().from().isPresent() ? Result.DOWN : Result.DEGRADED;
        };
    }
}
