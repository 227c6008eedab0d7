package io.fci.core.state;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// A group as configured. What it should be (online or offline) is [Group#desired], which operators change on its own.
///
/// @param possibleNodes where it may run, a wall; empty: every node
/// @param preferredNodes in order of preference, only an order
/// @param priority higher ones are placed first, and leave first, when several have to; 0 to 1000; with 0 it is started by
///        persons only
/// @param takeover what has to be known of an owner that is out of reach before another node may run the group
/// @param suspendLimitMillis overrides [ClusterSetting#SUSPEND_LIMIT]
/// @param everyNode the group itself runs nowhere, and each possible node runs one of its [ChildGroups]
public record GroupSpec(List<NodeName> possibleNodes, List<NodeName> preferredNodes, FailoverPolicy failover,
        List<ResourceSpec> resources, String description, Takeover takeover, Failback failback, Apart apart,
        int priority, List<GroupRequirement> requires, OptionalLong suspendLimitMillis, boolean everyNode) {
    public static final int DEFAULT_PRIORITY = 500;
    public static final int HIGHEST_PRIORITY = 1_000;

    /// For one owner.
    public GroupSpec(List<NodeName> possibleNodes, List<NodeName> preferredNodes, FailoverPolicy failover,
            List<ResourceSpec> resources, String description, Takeover takeover, Failback failback, Apart apart,
            int priority, List<GroupRequirement> requires, OptionalLong suspendLimitMillis) {
        this(possibleNodes, preferredNodes, failover, resources, description, takeover, failback, apart, priority,
                requires, suspendLimitMillis, false);
    }

    /// With the cluster's suspension limit.
    public GroupSpec(List<NodeName> possibleNodes, List<NodeName> preferredNodes, FailoverPolicy failover,
            List<ResourceSpec> resources, String description, Takeover takeover, Failback failback, Apart apart,
            int priority, List<GroupRequirement> requires) {
        this(possibleNodes, preferredNodes, failover, resources, description, takeover, failback, apart, priority,
                requires, OptionalLong.empty());
    }

    /// Without requirements.
    public GroupSpec(List<NodeName> possibleNodes, List<NodeName> preferredNodes, FailoverPolicy failover,
            List<ResourceSpec> resources, String description, Takeover takeover, Failback failback, Apart apart,
            int priority) {
        this(possibleNodes, preferredNodes, failover, resources, description, takeover, failback, apart, priority,
                List.of());
    }

    /// It stays where it is after a failover, and may run beside any other group.
    public GroupSpec(List<NodeName> possibleNodes, List<NodeName> preferredNodes, FailoverPolicy failover,
            List<ResourceSpec> resources, String description, Takeover takeover) {
        this(possibleNodes, preferredNodes, failover, resources, description, takeover, Failback.NEVER, Apart.NONE,
                DEFAULT_PRIORITY);
    }

    /// With the default takeover policy.
    public GroupSpec(List<NodeName> possibleNodes, List<NodeName> preferredNodes, FailoverPolicy failover,
            List<ResourceSpec> resources, String description) {
        this(possibleNodes, preferredNodes, failover, resources, description, Takeover.LEASE);
    }

    public GroupSpec {
        possibleNodes = List.copyOf(possibleNodes);
        preferredNodes = List.copyOf(preferredNodes);
        resources = List.copyOf(resources);
        requires = List.copyOf(requires);
    }

    /// How often the group may move by itself because its resources fail. The loss of a node never counts.
    ///
    /// @param max failovers within the period; empty: the number of possible nodes minus one, at least one
    public record FailoverPolicy(OptionalInt max, long periodMillis) {
        /// WSFC's defaults: every other node once within six hours.
        public static final FailoverPolicy DEFAULT = new FailoverPolicy(OptionalInt.empty(), 6 * 3_600_000L);
    }

    /// Groups that share a key do not run on one node.
    ///
    /// @param soft only where possible: where there is no other node they do
    public record Apart(List<String> keys, boolean soft) {
        public static final Apart NONE = new Apart(List.of(), false);

        public Apart {
            keys = List.copyOf(keys);
        }

    }

    public GroupSpec withResources(List<ResourceSpec> next) {
        return new GroupSpec(possibleNodes, preferredNodes, failover, next, description, takeover, failback, apart,
                priority, requires, suspendLimitMillis, everyNode);
    }

    public GroupSpec withNodes(List<NodeName> possible, List<NodeName> preferred) {
        return new GroupSpec(possible, preferred, failover, resources, description, takeover, failback, apart,
                priority, requires, suspendLimitMillis, everyNode);
    }

    public GroupSpec withRequires(List<GroupRequirement> next) {
        return new GroupSpec(possibleNodes, preferredNodes, failover, resources, description, takeover, failback, apart,
                priority, next, suspendLimitMillis, everyNode);
    }

    public GroupSpec withSuspendLimit(OptionalLong millis) {
        return new GroupSpec(possibleNodes, preferredNodes, failover, resources, description, takeover, failback, apart,
                priority, requires, millis, everyNode);
    }

    public GroupSpec withEveryNode(boolean next) {
        return new GroupSpec(possibleNodes, preferredNodes, failover, resources, description, takeover, failback, apart,
                priority, requires, suspendLimitMillis, next);
    }

    /// The resource that stands for the primary role of replicated data.
    public Optional<ResourceSpec> role() {
        for (var resource : resources) {
            if (resource.kind() instanceof Replicated) {
                return Optional.of(resource);
            }
        }
        return Optional.empty();
    }

    public Optional<Replicated> replicated() {
        return role().map(role -> (Replicated) role.kind());
    }

    public boolean hasChildren() {
        return everyNode || role().isPresent();
    }

    /// The requirements for a copy of another group on the same node.
    public List<GroupRequirement.OnlineGroup> localRequirements() {
        return requires.isEmpty()
                ? List.of()
                : requires(GroupRequirement.OnlineGroup.class).stream()
                        .filter(each -> each.where() != GroupRequirement.Where.ANYWHERE).toList();
    }

    public List<NodeRequirement> nodeRequirements() {
        return requires(NodeRequirement.class);
    }

    public List<GroupName> requiredGroups() {
        return requires.isEmpty()
                ? List.of()
                : requires(GroupRequirement.OnlineGroup.class).stream().map(GroupRequirement.OnlineGroup::group)
                        .toList();
    }

    private <T> List<T> requires(Class<T> kind) {
        return requires.isEmpty() ? List.of() : requires.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /// The position of the requirement, or else of the first one with the same target; -1 if there is none.
    public int indexOfCheck(NodeRequirement requirement) {
        int exact = requires.indexOf(requirement);
        return exact >= 0
                ? exact
                : nodeRequirements().stream().filter(each -> each.target().equals(requirement.target())).findFirst()
                        .map(requires::indexOf).orElse(-1);
    }

    public Optional<ResourceSpec> resource(ResourceName name) {
        for (var resource : resources) {
            if (resource.name().value().equals(name.value())) {
                return Optional.of(resource);
            }
        }
        return Optional.empty();
    }

    /// The address that a resource is, as text; empty when it is none.
    public Optional<String> ip(ResourceSpec resource) {
        return switch (resource.kind()) {
            case ResourceKind.Address address -> Optional.of(address.ip());
            case ResourceKind.Ipv6Tunnel tunnel -> TunnelAddress.of(this, tunnel);
            case ResourceKind.NetworkName name -> Optional.empty();
            case ResourceKind.Program _,Replicated _ -> Optional.empty();
        };
    }

    /// Of all its resources.
    public List<String> ips() {
        var ips = new ArrayList<String>();
        for (var resource : resources) {
            ip(resource).ifPresent(ips::add);
        }
        return List.copyOf(ips);
    }

    /// Whether both have the same resources and possible nodes, which determine their prerequisites.
    public boolean hasSameResourcesAndNodes(GroupSpec other) {
        return resources.equals(other.resources) && possibleNodes.equals(other.possibleNodes);
    }

    /// What every node has to know before it can be told of it; empty: the first release understands it.
    public Optional<Feature> needs() {
        if (resources.stream().anyMatch(
                resource -> resource.kind() instanceof Replicated data && !data.settings().discard().isEmpty())) {
            return Optional.of(Feature.PLANNED_LOSSES);
        }
        if (resources.stream().anyMatch(
                resource -> resource.kind() instanceof Replicated data && data.policy().allowsUntestedVersion())) {
            return Optional.of(Feature.TESTED_VERSIONS);
        }
        if (replicated().stream().flatMap(each -> each.settings().parameters().keySet().stream())
                .anyMatch(PostgresSettings.LISTEN_ADDRESSES::equalsIgnoreCase)) {
            return Optional.of(Feature.RESTRICTED_ACCESS);
        }
        if (replicated().filter(
                each -> !each.settings().equals(PostgresSettings.NONE) || !each.tls().equals(Replicated.Tls.UNVERIFIED))
                .isPresent()) {
            return Optional.of(Feature.POSTGRES_SETTINGS);
        }
        if (hasChildren() || !localRequirements().isEmpty()) {
            return Optional.of(Feature.COPIES);
        }
        var ofChecks = resources.stream().flatMap(resource -> resource.checks().stream())
                .filter(HealthCheck::hasGrpcHost).map(_ -> Feature.GRPC_CHECK_HOST);
        var ofRoutes = resources.stream().filter(resource -> resource.kind() instanceof ResourceKind.Address address
                && !address.routing().equals(AddressRouting.NONE)).map(_ -> Feature.ADDRESS_ROUTES);
        return Stream.of(resources.stream().flatMap(resource -> resource.needs().stream()), ofChecks, ofRoutes,
                requires.stream().map(each -> each instanceof NodeRequirement check && check.name().isPresent()
                        ? Feature.REQUIREMENT_NAMES
                        : Feature.REQUIREMENTS),
                nodeRequirements().stream().filter(NodeRequirement::isPreference).map(_ -> Feature.PREFERENCES),
                suspendLimitMillis.stream().mapToObj(_ -> Feature.SUSPENSION)).flatMap(features -> features)
                .max(Comparator.comparingInt(Feature::level));
    }

    /// Whether a node has to make tunnels for it.
    public boolean hasTunnels() {
        for (var resource : resources) {
            if (resource.kind() instanceof ResourceKind.Ipv6Tunnel) {
                return true;
            }
        }
        return false;
    }

    /// Whether the cluster puts it on a node without being asked: when its owner is lost, when its resources fail, or when a
    /// node comes up that may run it. What persons ask for is done in any case, and what fails is restarted where it is.
    public boolean startsByItself() {
        return priority > 0;
    }

    /// The names of its systemd units.
    public Stream<String> units() {
        return resources.stream().map(ResourceSpec::kind)
                .flatMap(kind -> kind instanceof ResourceKind.SystemdUnit(var unit) ? Stream.of(unit) : Stream.empty());
    }

    public boolean mayRunOn(NodeName node) {
        return !everyNode && lists(node);
    }

    /// Whether the node is possible for the group or for one of its children.
    public boolean lists(NodeName node) {
        return possibleNodes.isEmpty() || possibleNodes.contains(node);
    }

    /// The Network Name, if the group has one: it then is a failover cluster instance.
    public Optional<ResourceKind.NetworkName> networkName() {
        for (var resource : resources) {
            if (resource.kind() instanceof ResourceKind.NetworkName name) {
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }
}
