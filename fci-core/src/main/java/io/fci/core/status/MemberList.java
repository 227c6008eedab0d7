package io.fci.core.status;

import io.fci.core.state.Node;
import io.fci.core.state.State;
import java.util.Collection;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Compares the `nodes` list of a configuration file with the voters in the log.
public final class MemberList {
    /// The text must fit into a node's concern of 500 characters.
    private static final int MAX_LISTED_CHARACTERS = 300;

    private MemberList() {}

    /// The difference and the remedy; empty if there is none, or if the log has no members yet.
    public static Optional<String> mismatch(State state, Collection<String> names) {
        var configured = new TreeSet<>(names);
        var voters = new TreeSet<>(
                state.nodes().values().stream().filter(Node::voter).map(node -> node.name().value()).toList());
        if (voters.isEmpty() || configured.equals(voters)) {
            return Optional.empty();
        }
        var difference = "lists " + String.join(", ", configured) + " and the cluster's members are "
                + String.join(", ", voters);
        if (difference.length() > MAX_LISTED_CHARACTERS) {
            difference = "differs from the cluster's members, first in " + Stream
                    .concat(voters.stream(), configured.stream())
                    .filter(name -> voters.contains(name) != configured.contains(name)).findFirst().orElseThrow();
        }
        return Optional
                .of("'nodes' in its configuration file " + difference + "; restore the list and restart the node");
    }
}
