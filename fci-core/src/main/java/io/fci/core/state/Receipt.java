package io.fci.core.state;

import java.util.OptionalLong;

/// The parts of a response that a later state no longer shows. Small, because one is kept per remembered request.
///
/// @param uid of the group that was written; empty for a node
/// @param generation of the group, or of the node's fencing devices, right after the command
/// @param joinedOperation an operation that the caller should follow although the command did not begin it
public record Receipt(String uid, long generation, OptionalLong joinedOperation) {
    public static Receipt of(Group group) {
        return new Receipt(group.uid(), group.versions().generation(), OptionalLong.empty());
    }

    public static Receipt of(Node node, OptionalLong joinedOperation) {
        return new Receipt("", node.fencing().generation(), joinedOperation);
    }
}
