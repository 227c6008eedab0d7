package io.fci.cli.option;

import io.fci.client.FailoverInstance;
import io.fci.v1.IpAddress;
import io.fci.v1.Ipv6TunnelAddress;
import io.fci.v1.Route;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/// Under what clients reach a new instance.
public final class ReachOptions {
    @Option(names = {"--ip",
            "--ip6"}, paramLabel = "ADDRESS/LEN", description = "Virtual IP with its prefix length, such as 10.77.0.50/24. Repeatable.")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--interface", paramLabel = "NAME", description = "Interface of the virtual IPs, by name or by"
            + " network. Default: the one in their subnet.")
    private String iface = "";

    @Option(names = "--allow-foreign-subnet", description = "With --interface, accept virtual IPs outside the nodes'"
            + " subnets, as in a routed network.")
    private boolean foreign;

    @Option(names = "--no-conflict-check", description = "Do not ask the network whether a virtual IP is in use."
            + " Needed behind proxy ARP.")
    private boolean noConflictCheck;

    @Option(names = "--probe-port", paramLabel = "PORT", description = "TCP port that accepts connections on the owner"
            + " only, for a load balancer's health check.")
    private Integer probePort;

    @Option(names = "--route", paramLabel = "'ROUTE'", converter = RouteConverter.class, description = "Route that moves with a virtual IP: "
            + RouteConverter.FORM + ". It belongs to the address in the gateway's subnet, or else to the first of its"
            + " family. Repeatable.")
    private List<Route> routes = new ArrayList<>();

    @Option(names = "--source", description = "Use the first virtual IP of each family as the source of the owner's outgoing connections.")
    private boolean source;

    @Option(names = "--tunnel", paramLabel = "PROTOCOL", converter = TunnelConverter.class, description = "Add an IPv6 address tunnelled over the last IPv4 address: 6to4, or isatap:PREFIX with"
            + " your site's ISATAP prefix, such as isatap:2001:db8:77::/64.")
    private Ipv6TunnelAddress tunnel;

    @Option(names = "--name", paramLabel = "FQDN", description = "DNS name at which clients reach the group on any node.")
    private String networkName;

    @Option(names = "--alias", paramLabel = "FQDN", description = "Additional DNS name. Requires --name. Repeatable.")
    private List<String> aliases = new ArrayList<>();

    public boolean isGiven() {
        return !addresses.isEmpty() || networkName != null || !routes.isEmpty() || source || hasSettings();
    }

    private boolean hasSettings() {
        return !settings().build().equals(IpAddress.getDefaultInstance());
    }

    private IpAddress.Builder settings() {
        var settings = IpAddress.newBuilder().setInterface(iface).setAllowForeignSubnet(foreign);
        if (noConflictCheck) {
            settings.setConflictCheck(false);
        }
        return probePort == null ? settings : settings.setProbePort(probePort);
    }

    /// @throws IllegalArgumentException when one of them needs another one; in one sentence
    public void addTo(FailoverInstance instance) {
        if (source && addresses.isEmpty()) {
            throw new IllegalArgumentException("--source requires --ip");
        }
        if (hasSettings() && addresses.isEmpty()) {
            throw new IllegalArgumentException(
                    "--interface, --allow-foreign-subnet, --no-conflict-check and --probe-port require --ip");
        }
        var routesByAddress = routes.stream().collect(Collectors.groupingBy(this::addressFor));
        for (var address : addresses) {
            instance.address(settings().setAddress(address)
                    .addAllRoutes(routesByAddress.getOrDefault(address, List.of()))
                    .setSource(source && sameFamily(address).getFirst().equals(address)).build());
        }
        if (tunnel != null) {
            if (addresses.stream().allMatch(address -> address.indexOf(':') >= 0)) {
                throw new IllegalArgumentException("a tunnel requires an IPv4 address; give one with --ip");
            }
            instance.tunnel(tunnel);
        }
        if (networkName != null) {
            instance.networkName(networkName);
        }
        if (networkName == null && !aliases.isEmpty()) {
            throw new IllegalArgumentException("--alias requires --name");
        }
        aliases.forEach(instance::alias);
    }

    private String addressFor(Route route) {
        var target = route.getGateway().isEmpty() ? route.getDestination() : route.getGateway();
        var candidates = target.equals("default") ? addresses : sameFamily(target);
        if (candidates.isEmpty()) {
            throw new IllegalArgumentException("the route to '" + route.getDestination()
                    + "' requires a virtual IP of the same family; give one with --ip");
        }
        return candidates.stream().filter(address -> !route.getGateway().isEmpty() && address.matches(".+/[0-9]{1,3}")
                && Cidr.of(address).contains(InetAddress.ofLiteral(route.getGateway())))
                .findFirst().orElseGet(candidates::getFirst);
    }

    private List<String> sameFamily(String other) {
        return addresses.stream().filter(address -> address.contains(":") == other.contains(":")).toList();
    }
}
