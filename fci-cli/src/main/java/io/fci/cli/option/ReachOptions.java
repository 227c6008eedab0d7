package io.fci.cli.option;

import io.fci.client.FailoverInstance;
import io.fci.v1.Ipv6TunnelAddress;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// Under what clients reach a new instance.
public final class ReachOptions {
    @Option(names = {"--ip",
            "--ip6"}, paramLabel = "ADDRESS/LEN", description = "Virtual IP with its prefix length, such as 10.77.0.50/24. Repeatable.")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--tunnel", paramLabel = "PROTOCOL", converter = TunnelConverter.class, description = "Add an IPv6 address tunnelled over the last IPv4 address: 6to4, or isatap:PREFIX with"
            + " your site's ISATAP prefix, such as isatap:2001:db8:77::/64.")
    private Ipv6TunnelAddress tunnel;

    @Option(names = "--name", paramLabel = "FQDN", description = "DNS name at which clients reach the group on any node.")
    private String networkName;

    @Option(names = "--alias", paramLabel = "FQDN", description = "Additional DNS name. Requires --name. Repeatable.")
    private List<String> aliases = new ArrayList<>();

    public boolean isGiven() {
        return !addresses.isEmpty() || networkName != null;
    }

    /// @throws IllegalArgumentException when one of them needs another one; in one sentence
    public void addTo(FailoverInstance instance) {
        addresses.forEach(instance::address);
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
}
