package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What fails over together in one node's configuration.
///
/// @param head a sync group, or the only instance
record VrrpUnit(KeepalivedNode node, ConfigDirective head, List<ConfigDirective> instances) {
    static final int ADDRESS_OWNER = 255;
    private static final int DEFAULT_PRIORITY = 100;

    /// The instances, and the sync group if there is one.
    List<ConfigDirective> blocks() {
        return Stream.concat(instances.stream(), Stream.of(head)).distinct().toList();
    }

    static List<ConfigDirective> addresses(ConfigDirective instance) {
        return instance.entries("ip_address resources", "virtual_ipaddress", "virtual_ipaddress_excluded");
    }

    /// Units of different nodes belong together if they share one of these. Names alone are local to a file.
    List<String> identities() {
        var identities = new ArrayList<String>();
        instances.stream().flatMap(each -> addresses(each).stream())
                .forEach(entry -> identities.add(AddressPrefix.of(entry, 0).ip().getHostAddress()));
        for (var instance : instances) {
            var router = instance.all("virtual_router_id").stream().map(ConfigDirective::words).toList();
            identities.add(instance.word(1) + router);
            if (!router.isEmpty() && addresses(instance).isEmpty()) {
                // Left unmatched, each node would get a group of its own, and all would run notify_master.
                identities.add(router + node.interfaceOf(instance));
                identities.add(router.toString());
            }
        }
        return identities;
    }

    Set<String> interfaces() {
        return instances.stream().map(node::interfaceOf).collect(Collectors.toSet());
    }

    int priority() {
        return priorityOf(instances.getFirst());
    }

    static int priorityOf(ConfigDirective instance) {
        return instance.setting("priority", "placement.preferred_nodes")
                .map(each -> (int) each.number(1, 1, ADDRESS_OWNER, DEFAULT_PRIORITY))
                .orElse(startsAsMaster(instance) ? ADDRESS_OWNER : DEFAULT_PRIORITY);
    }

    private static boolean startsAsMaster(ConfigDirective instance) {
        return instance.all("state").stream().anyMatch(state -> state.words().contains("MASTER"));
    }

    /// The delay in seconds after which this node preempts, if it does. A sync group waits for all its instances.
    Optional<Double> preemption() {
        var delays = instances.stream().map(this::preemptionOf).toList();
        return delays.contains(Optional.<Double>empty())
                ? Optional.empty()
                : delays.stream().flatMap(Optional::stream).max(Double::compare);
    }

    private Optional<Double> preemptionOf(ConfigDirective instance) {
        var switches = instance.all("preempt", "nopreempt");
        switches.forEach(each -> each.report(MAPPED, "failback.mode"));
        var delay = instance.setting("preempt_delay", "failback.stable_for");
        if (priorityOf(instance) == ADDRESS_OWNER || startsAsMaster(instance)) {
            instance.all("nopreempt", "preempt_delay").forEach(each -> each.report(IGNORED,
                    "keepalived discards it with state MASTER or priority 255; edit failback if you want it"));
            return Optional.of(0.0);
        }
        boolean preempts = switches.isEmpty() || switches.getLast().keyword().equals("preempt");
        if (!preempts || node.strictMode()) {
            delay.ifPresent(each -> each.report(IGNORED, "keepalived discards it with nopreempt or vrrp_strict"));
            return preempts ? Optional.of(0.0) : Optional.empty();
        }
        return Optional.of(delay.map(each -> each.number(1, 0, 1000, 0)).orElse(0.0));
    }
}
