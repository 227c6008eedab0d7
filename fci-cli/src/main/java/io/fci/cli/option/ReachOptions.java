package io.fci.cli.option;

import io.fci.client.FailoverInstance;
import io.fci.v1.Ipv6TunnelAddress;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/// Under what clients reach a new instance.
public final class ReachOptions {
    @Option(names = {"--ip",
            "--ip6"}, paramLabel = "ADDRESS/LEN", description = "An address with the length of its network; may be given again.")
    private List<String> addresses = new ArrayList<>();

    @Option(names = "--tunnel", paramLabel = "PROTOCOL", converter = TunnelConverter.class, description = "An IPv6 address through a tunnel from the last IPv4 address: isatap:PREFIX (the network of your site's ISATAP hosts, like isatap:2001:db8:77::/64) or 6to4.")
    private Ipv6TunnelAddress tunnel;

    @Option(names = "--name", paramLabel = "FQDN", description = "Network name: under it clients reach the instance wherever it runs.")
    private String networkName;

    @Option(names = "--alias", paramLabel = "FQDN", description = "Another name for the same; may be given again.")
    private List<String> aliases = new ArrayList<>();

    public boolean isGiven() {
        return !addresses.isEmpty() || networkName != null;
    }

    /// @throws IllegalArgumentException when one of them needs another one; in one sentence
    public void addTo(FailoverInstance instance) {
        addresses.forEach(instance::address);
        if (tunnel != null) {
            if (addresses.stream().allMatch(address -> address.indexOf(':') >= 0)) {
                throw new IllegalArgumentException("a tunnel begins at an IPv4 address; give one with --ip");
            }
            instance.tunnel(tunnel);
        }
        if (networkName != null) {
            instance.networkName(networkName);
        }
        if (networkName == null && !aliases.isEmpty()) {
            throw new IllegalArgumentException("an alias is another name for a --name; give one");
        }
        aliases.forEach(instance::alias);
    }
}
