package io.fci.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Which cluster to start: the options of `three-nodes up`, and the addresses that follow from them.
public record Plan(List<String> nodes, String net, String zone, boolean tls, List<String> options) {
    private static final int FIRST_HOST = 11;

    public static final Plan DEFAULT = new Plan(List.of("n1", "n2", "n3"), "10.77.0", "fci.test", false, List.of());

    /// For what is not about time. A machine that others use too may stand still for half a second at any moment: the default
    /// lease expires by that, and groups are suspended or taken over, as they should be.
    public static final Plan PATIENT = DEFAULT.withProfile("relaxed");

    public static Plan of(List<String> nodes, String net, String zone, boolean tls) {
        var options = new ArrayList<>(
                List.of("--names", String.join(",", nodes), "--net", net + ".0/24", "--zone", zone));
        if (tls) {
            options.add("--tls");
        }
        return new Plan(nodes, net, zone, tls, options);
    }

    /// With other times for its leases than the lab's.
    public Plan withProfile(String profile) {
        var more = new ArrayList<>(options);
        more.addAll(List.of("--profile", profile));
        return new Plan(nodes, net, zone, tls, more);
    }

    /// With programs of another build at first.
    public Plan withPrograms(Path dist) {
        var more = new ArrayList<>(options);
        more.addAll(List.of("--dist", dist.toString()));
        return new Plan(nodes, net, zone, tls, more);
    }

    /// With a file system for each node's data.
    public Plan withDisks() {
        var more = new ArrayList<>(options);
        more.add("--disks");
        return new Plan(nodes, net, zone, tls, more);
    }

    /// The node's port of the switch.
    public String port(String node) {
        return "p" + (nodes.indexOf(node) + 1);
    }

    /// The node's own address.
    public String address(String node) {
        return host(FIRST_HOST + nodes.indexOf(node));
    }

    public String host(int number) {
        return net + "." + number;
    }

    public List<String> addresses() {
        return nodes.stream().map(this::address).toList();
    }

    public List<String> others(String node) {
        return nodes.stream().filter(n -> !n.equals(node)).toList();
    }
}
