package io.fci.client;

import io.fci.v1.DependencyClause;
import io.fci.v1.FailbackPolicy;
import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import io.fci.v1.GroupSpec.DesiredState;
import io.fci.v1.IpAddress;
import io.fci.v1.Ipv6TunnelAddress;
import io.fci.v1.NetworkName;
import io.fci.v1.Postgresql;
import io.fci.v1.Process;
import io.fci.v1.Replicated;
import io.fci.v1.Replication;
import io.fci.v1.Requirement;
import io.fci.v1.Resource;
import io.fci.v1.SafetyPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Builds the classic failover cluster instance: addresses, a network name that depends on all of them, and what clients
/// use, which depends on the name or, without one, on all addresses. Anything beyond it
/// is done to the message that [#toGroup] returns.
///
/// ```java
/// fci.groups().create(FailoverInstance.named("orders")
///         .address("10.77.0.50/24").networkName("orders.fci.internal")
///         .process(io.fci.v1.Process.newBuilder().setUser("nobody").addAllCommand(List.of("/usr/bin/python3",
///                 "-m", "http.server", "8080", "--directory", "/usr/share/common-licenses")).build())
///         .toGroup());
/// ```
///
/// Not called Instance, because that is the message that tells where an instance is reached.
public final class FailoverInstance {
    private static final String NAME = "name";
    /// The server's limit for one resource.
    private static final int MAX_DEPENDENCIES = 64;

    private final Group.Builder group;
    private final List<Resource> addresses = new ArrayList<>();
    private final List<Resource> clients = new ArrayList<>();
    private final List<String> aliases = new ArrayList<>();
    private Optional<String> fqdn = Optional.empty();
    private Optional<Resource> role = Optional.empty();

    private FailoverInstance(String name) {
        group = Group.newBuilder().setName(name);
        group.getSpecBuilder().setDesiredState(DesiredState.DESIRED_STATE_ONLINE);
    }

    public static FailoverInstance named(String name) {
        return new FailoverInstance(name);
    }

    /// "10.77.0.50/24" or "2001:db8::50/64": the address and the length of the network it lies in. Called `ip` or `ip6`, a
    /// second one of its kind `ip-2`.
    public FailoverInstance address(String addressAndLength) {
        return address(IpAddress.newBuilder().setAddress(addressAndLength).build());
    }

    /// Like [#address(String)], for an address with routes or other settings.
    public FailoverInstance address(IpAddress address) {
        var kind = address.getAddress().indexOf(':') >= 0 ? "ip6" : "ip";
        addresses.add(Resource.newBuilder()
                .setId(numbered(kind, addresses))
                .setIpAddress(address)
                .build());
        return this;
    }

    /// An IPv6 address through a tunnel that begins at the IPv4 address that was given last, for clients with IPv6 in a network
    /// without it. Called `tunnel`, a second one `tunnel-2`.
    ///
    /// @param tunnel how; the address that it begins at is filled in
    /// @throws IllegalStateException when no IPv4 address was given yet
    public FailoverInstance tunnel(Ipv6TunnelAddress tunnel) {
        var from = addresses.stream().filter(a -> a.getId().matches("ip(-\\d+)?")).reduce((a, b) -> b)
                .orElseThrow(() -> new IllegalStateException("a tunnel requires an IPv4 address; add one first"));
        addresses.add(Resource.newBuilder()
                .setId(numbered("tunnel", addresses))
                .addDependsOn(on(from.getId()))
                .setIpv6TunnelAddress(tunnel.toBuilder().setIpAddressResource(from.getId()))
                .build());
        return this;
    }

    /// Fully qualified; clients reach the instance by it wherever it runs.
    public FailoverInstance networkName(String fullName) {
        fqdn = Optional.of(fullName);
        return this;
    }

    /// Another fully qualified name for the same addresses.
    public FailoverInstance alias(String fullName) {
        aliases.add(fullName);
        return this;
    }

    public FailoverInstance process(String... command) {
        return process(Process.newBuilder().addAllCommand(List.of(command)).build());
    }

    public FailoverInstance process(Process process) {
        return resource(Resource.newBuilder().setProcess(process).build());
    }

    /// Something that clients use. Depends on the network name (without one, on all addresses) unless it says what it
    /// depends on, and gets a name if it has none. For a `postgresql` or `replicated` resource, the addresses depend on
    /// it instead.
    public FailoverInstance resource(Resource resource) {
        var named = resource.getId().isEmpty()
                ? resource.toBuilder().setId(numbered(kind(resource),
                        Stream.concat(clients.stream(), role.stream()).toList())).build()
                : resource;
        boolean independent = named.getDependsOnCount() == 0 && named.getDependencyExpression().isEmpty();
        if (role.isEmpty() && independent && (named.hasPostgresql() || named.hasReplicated())) {
            role = Optional.of(named);
        } else {
            clients.add(named);
        }
        return this;
    }

    /// Makes the instance a PostgreSQL primary with a standby on each other possible node. The resource is called `pg`,
    /// and every address depends on it, so that clients never reach a standby.
    ///
    /// @param replication at least `data_from`
    public FailoverInstance postgresql(Postgresql postgresql, Replication replication) {
        // The server refuses two of them, which is better than losing one here.
        role.filter(earlier -> !earlier.getId().equals("pg")).ifPresent(clients::add);
        role = Optional.of(Resource.newBuilder().setId("pg").setPostgresql(postgresql).build());
        group.getSpecBuilder().setReplication(replication);
        return this;
    }

    /// Like [#postgresql(Postgresql, Replication)], with the default settings.
    ///
    /// @param cluster in Debian's layout, such as `15/main`
    /// @param dataFrom the node whose data the others copy
    public FailoverInstance postgresql(String cluster, String dataFrom) {
        return postgresql(Postgresql.newBuilder().setCluster(cluster).build(),
                group.getSpec().getReplication().toBuilder().setDataFrom(dataFrom).build());
    }

    /// Like [#postgresql(Postgresql, Replication)], for a server that a driver program controls. The resource is called
    /// `server`.
    public FailoverInstance replicated(Replicated server, Replication replication) {
        return resource(Resource.newBuilder().setId("server").setReplicated(server).build()).replication(replication);
    }

    /// Like [#replicated], with FCI's driver for Redis.
    ///
    /// @param replication at least `data_from` and `allow_data_loss`, because Redis replicates asynchronously
    public FailoverInstance redis(Process server, Replication replication) {
        return replicated(Replicated.newBuilder().addDriver("redis").setProcess(server).build(), replication);
    }

    /// Adds these fields to the policy of a replicated group.
    public FailoverInstance replication(Replication replication) {
        group.getSpecBuilder().mergeReplication(replication);
        return this;
    }

    /// Runs an instance of the group on each possible node. Such a group has no addresses or names.
    public FailoverInstance everyNode() {
        group.getSpecBuilder().getPlacementBuilder().setEveryNode(true);
        return this;
    }

    /// Where it may run; without it, everywhere.
    public FailoverInstance possibleNodes(List<String> nodes) {
        group.getSpecBuilder().getPlacementBuilder().clearPossibleNodes().addAllPossibleNodes(nodes);
        return this;
    }

    public FailoverInstance preferredNodes(List<String> nodes) {
        group.getSpecBuilder().getPlacementBuilder().clearPreferredNodes().addAllPreferredNodes(nodes);
        return this;
    }

    /// Adds a condition that a node must meet to run the group. Every possible owner checks it all the time.
    public FailoverInstance requires(Requirement requirement) {
        group.getSpecBuilder().getPlacementBuilder().addRequires(requirement);
        return this;
    }

    /// Starts the group only while another group is online, on any node.
    public FailoverInstance requiresGroup(String name) {
        return requires(Requirement.newBuilder()
                .setGroup(Requirement.OnlineGroup.newBuilder().setName(name).setAnywhere(true)).build());
    }

    /// Runs the group only on a node where an instance of an every-node group is online, like `--requires local:NAME`.
    public FailoverInstance requiresLocalCopy(String name) {
        return requires(Requirement.newBuilder().setGroup(Requirement.OnlineGroup.newBuilder().setName(name)).build());
    }

    /// Runs the group beside a replicated group's standby that is ready for reads, or beside its primary if there is
    /// none, like `--requires standby:NAME`.
    public FailoverInstance requiresStandby(String name) {
        return requires(Requirement.newBuilder()
                .setGroup(Requirement.OnlineGroup.newBuilder().setName(name).setStandby(true)).build());
    }

    public FailoverInstance description(String text) {
        group.getSpecBuilder().setDescription(text);
        return this;
    }

    /// What has to be known of a lost owner before another node takes over; without it, the end of its lease.
    public FailoverInstance takeover(SafetyPolicy.Takeover policy) {
        group.getSpecBuilder().getSafetyBuilder().setTakeover(policy);
        return this;
    }

    /// Sets how long the group may stay frozen after its owner's lease has expired, in place of the cluster's setting.
    /// Zero kills it at expiry.
    public FailoverInstance suspendLimit(Duration limit) {
        group.getSpecBuilder().getSuspendLimitBuilder().setSeconds(limit.getSeconds()).setNanos(limit.getNano());
        return this;
    }

    /// When it goes back to a preferred node that is back; without it, never.
    public FailoverInstance failback(FailbackPolicy policy) {
        group.getSpecBuilder().setFailback(policy);
        return this;
    }

    /// Never on a node with another group that has one of these keys.
    ///
    /// @param soft where there is no other node, all the same
    public FailoverInstance apart(List<String> keys, boolean soft) {
        group.getSpecBuilder().getPlacementBuilder().clearAntiAffinityKeys().addAllAntiAffinityKeys(keys)
                .setSoftAntiAffinity(soft);
        return this;
    }

    /// Who is placed first when several groups have to be: 0 to 1000; without it, 500.
    public FailoverInstance priority(int priority) {
        group.getSpecBuilder().setPriority(priority);
        return this;
    }

    /// Created, but not started.
    public FailoverInstance offline() {
        group.getSpecBuilder().setDesiredState(DesiredState.DESIRED_STATE_OFFLINE);
        return this;
    }

    public Group toGroup() {
        var result = group.clone();
        var spec = result.getSpecBuilder().addAllResources(addresses);
        role.ifPresent(primary -> {
            spec.getResourcesBuilderList().stream().filter(Resource.Builder::hasIpAddress)
                    .forEach(address -> address.addDependsOn(on(primary.getId())));
            spec.addResources(primary);
        });
        fqdn.ifPresent(name -> {
            var resource = Resource.newBuilder().setId(NAME).setNetworkName(NetworkName.newBuilder()
                    .setFqdn(name).addAllAliases(aliases));
            addresses.forEach(a -> resource.addDependsOn(on(a.getId())));
            spec.addResources(resource);
        });
        for (var client : clients) {
            var resource = client.toBuilder();
            if (client.getDependsOnCount() == 0 && client.getDependencyExpression().isEmpty()) {
                resource.addAllDependsOn(fqdn.isPresent() ? List.of(on(NAME)) : onAllAddresses(spec));
            }
            spec.addResources(resource);
        }
        return result.build();
    }

    /// Addresses beyond the limit are required indirectly: the last address is made to depend on them.
    private List<DependencyClause> onAllAddresses(GroupSpec.Builder spec) {
        var all = addresses.stream().map(address -> on(address.getId())).toList();
        int surplus = Math.max(0, all.size() - MAX_DEPENDENCIES);
        for (var clause : all.subList(0, surplus)) {
            var last = spec.getResourcesBuilder(all.size() - 1);
            if (!last.getDependsOnList().contains(clause)) {
                last.addDependsOn(clause);
            }
        }
        return all.subList(surplus, all.size());
    }

    private static String kind(Resource resource) {
        return resource.hasSystemdUnit() ? "unit" : resource.hasOcf() ? "ocf" : "process";
    }

    private static DependencyClause on(String resource) {
        return DependencyClause.newBuilder().addAnyOf(resource).build();
    }

    private static String numbered(String kind, List<Resource> present) {
        long same = present.stream().filter(r -> r.getId().matches(kind + "(-\\d+)?")).count();
        return same == 0 ? kind : kind + "-" + (same + 1);
    }
}
