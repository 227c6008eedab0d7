package io.fci.core.replication;

import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The addresses on which a copy of PostgreSQL admits clients. The group's parameter `listen_addresses` replaces the
/// host's setting, and restricts a copy in any scope.
///
/// @param addresses admitted beside the user's own: literals, except that a node may have a host name
public record PostgresAccess(Scope scope, List<String> addresses) {
    public static final PostgresAccess UNRESTRICTED = new PostgresAccess(Scope.EVERY_ADDRESS, List.of());
    /// A copy's whole goal has to fit into one message.
    public static final int MAX_ADDRESSES = 256;

    public enum Scope {
        /// The group is older than [Feature#RESTRICTED_ACCESS], and its clients may use any address.
        EVERY_ADDRESS,
        /// The host's `listen_addresses` apply.
        CONFIGURED,
        /// Only for a check: the group is new, and the cluster could not restrict it yet.
        UPGRADE_UNFINISHED
    }

    public PostgresAccess {
        addresses = List.copyOf(addresses);
    }

    /// For the check of a definition that is not stored yet.
    public static PostgresAccess forCheck(State state, Optional<Group> stored) {
        var ofNewGroup = Feature.RESTRICTED_ACCESS.isIn(state) ? Scope.CONFIGURED : Scope.UPGRADE_UNFINISHED;
        return new PostgresAccess(stored.map(group -> scope(state, group)).orElse(ofNewGroup), List.of());
    }

    static PostgresAccess of(State state, Group group, NodeName self) {
        var ofNode = state.nodes().get(self).allAddresses().stream().map(each -> Node.Addresses.host(each.raft()));
        // A changed address stays in use until its resource restarts.
        var ofGroups = Stream.concat(Stream.of(group), state.groups().requiring(group.name()))
                .flatMap(each -> Stream.concat(each.inEffect().ips().stream(), each.spec().ips().stream()));
        return new PostgresAccess(scope(state, group),
                Stream.concat(ofNode, ofGroups).distinct().limit(MAX_ADDRESSES).toList());
    }

    private static Scope scope(State state, Group group) {
        return Feature.RESTRICTED_ACCESS.isIn(state) && !group.replication().unrestricted()
                ? Scope.CONFIGURED
                : Scope.EVERY_ADDRESS;
    }
}
