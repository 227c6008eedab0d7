package io.fci.core.command;

import io.fci.core.state.NodeName;
import java.util.List;
import java.util.Optional;

/// An operator's decision to begin a new log from a state. It is never a log entry.
///
/// @param node where the recovery runs
/// @param members of the recovered cluster
/// @param declaredOff the nodes that the operator declared to be off
/// @param revision the first of the new log
/// @param enrolment the keys and addresses of `node` from now on; empty: it is not enrolled
public record RecoveryDecision(NodeName node, boolean fromBackup, List<Command.ClusterInit.Member> members,
        List<NodeName> declaredOff, long revision, long wallMillis, Optional<Command.EnrolNode> enrolment) {
    public RecoveryDecision {
        members = List.copyOf(members);
        declaredOff = List.copyOf(declaredOff);
    }

    public RecoveryDecision(NodeName node, boolean fromBackup, List<Command.ClusterInit.Member> members,
            List<NodeName> declaredOff, long revision, long wallMillis) {
        this(node, fromBackup, members, declaredOff, revision, wallMillis, Optional.empty());
    }
}
