package io.fci.core.status;

import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.ResourceName;
import io.fci.core.state.State;
import java.util.Optional;

/// What ended while nobody was to look at its health: nothing followed, and the node that has it notes it, in these words.
public final class Overlooked {
    private Overlooked() {}

    /// "web of orders ended in maintenance: process 4711 exited with status 0".
    public static String note(GroupName group, ResourceName resource, String how) {
        return about(group, resource) + how;
    }

    private static String about(GroupName group, ResourceName resource) {
        return resource + " of " + group + " ended in maintenance: ";
    }

    /// How a resource ended that counts as online; empty: it has not, as far as is known.
    public static Optional<String> of(State state, Group group, ResourceName resource) {
        var about = about(group.name(), resource);
        return group.owner().flatMap(owner -> state.node(owner.node())).stream()
                .flatMap(node -> node.concerns().stream()).filter(note -> note.startsWith(about)).findFirst()
                .map(note -> note.substring(about.length()));
    }
}
