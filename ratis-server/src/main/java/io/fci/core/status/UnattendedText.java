package io.fci.core.status;

import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.State;
import java.util.Optional;

/// Describes a node that holds its lease without a working daemon.
public final class UnattendedText {
    private UnattendedText() {}

    /// One clause.
    public static String cause(Node.Unattended unattended) {
        var cause = switch (unattended.reason()) {
            case LOG_DISK_STALLED -> "the disk of its log does not respond";
            case LOG_DISK_FULL -> "the disk of its log is full";
            case LOG_DISK_FAILED -> "the disk of its log has failed";
            default -> "the daemon has exited, hangs or cannot start";
        };
        return unattended.detail().isEmpty() ? cause : cause + " (" + unattended.detail() + ")";
    }

    /// One clause; empty unless the group's owner is unattended.
    public static Optional<String> ofOwner(State state, Group group) {
        return group.owner().flatMap(owner -> state.node(owner.node())).flatMap(node -> node.unattended()
                .map(why -> "nothing monitors it, because " + node.name() + " has no working daemon: " + cause(why)));
    }
}
