package io.fci.core.command;

import io.fci.core.state.NodeName;
import java.util.List;

/// An operator's decision to begin a new log from a state. It is never a log entry.
///
/// @param node where the recovery runs
/// @param members of the recovered cluster
/// @param declaredOff the nodes that the operator declared to be off
/// @param revision the first of the new log
public record Recovery(NodeName node, boolean fromBackup, List<Command.ClusterInit.Member> members,
        List<NodeName> declaredOff, long revision, long wallMillis) {
    public Recovery {
        members = List.copyOf(members);
        declaredOff = List.copyOf(declaredOff);
    }
}
