package io.fci.core.state;

import java.util.List;
import java.util.Optional;

/// The warnings of a node that rules read. The node also reports each as a concern, which is for display only.
///
/// @param exits resources that exited during maintenance and still count as online
/// @param isolatedNetworks networks that the node cannot reach although their links are up
/// @param warnings none below [Feature#TYPED_WARNINGS]; read them with [NodeWarning#of]
/// @param refusedBy the voters that refuse the node's incarnation; none below [Feature#SAFE_REJOINS]
public record Conditions(List<Exit> exits, List<String> isolatedNetworks, List<NodeWarning> warnings,
        List<NodeName> refusedBy) {
    public static final Conditions NONE = new Conditions(List.of(), List.of());

    public Conditions {
        exits = List.copyOf(exits);
        isolatedNetworks = List.copyOf(isolatedNetworks);
        warnings = List.copyOf(warnings);
        refusedBy = List.copyOf(refusedBy);
    }

    public Conditions(List<Exit> exits, List<String> isolatedNetworks) {
        this(exits, isolatedNetworks, List.of(), List.of());
    }

    public Conditions withWarnings(List<NodeWarning> next) {
        return new Conditions(exits, isolatedNetworks, next, refusedBy);
    }

    public Conditions withRefusedBy(List<NodeName> voters) {
        return new Conditions(exits, isolatedNetworks, warnings, voters);
    }

    /// @param details from the resource agent, such as "process 4711 exited with status 0"
    public record Exit(GroupName group, ResourceName resource, String details) {}

    /// The conditions of a node at the state's feature level.
    public static Conditions of(State state, Node node) {
        return Feature.TYPED_NODE_STATUS.isIn(state)
                ? node.health().conditions()
                : LegacyText.conditions(node.concerns());
    }

    public Optional<String> exitOf(GroupName group, ResourceName resource) {
        return exits.stream().filter(exit -> exit.group().equals(group) && exit.resource().equals(resource))
                .findFirst().map(Exit::details);
    }

    /// The isolated network that the address belongs to, if any.
    Optional<String> isolating(ResourceKind.Address address) {
        return isolatedNetworks.stream()
                .filter(network -> address.ifaceNetwork().map(named -> Networks.same(network, named))
                        .orElseGet(() -> Networks.contains(network, address.ip())))
                .findFirst();
    }
}
