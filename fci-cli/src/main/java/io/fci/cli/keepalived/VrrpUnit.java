package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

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
        return Stream.concat(
                instances.stream().flatMap(each -> addresses(each).stream())
                        .map(entry -> AddressPrefix.of(entry, 0).ip().getHostAddress()),
                instances.stream()
                        .map(each -> each.word(1)
                                + each.all("virtual_router_id").stream().map(ConfigDirective::words).toList()))
                .toList();
    }

    Set<String> interfaces() {
        return instances.stream().map(node::interfaceOf).collect(Collectors.toSet());
    }

    int priority() {
        return priorityOf(instances.getFirst());
    }

    static int priorityOf(ConfigDirective instance) {
        return instance.setting("priority", "placement.preferred_nodes")
                .map(each -> (int) each.number(1, 1, ADDRESS_OWNER, DEFAULT_PRIORITY)).orElse(DEFAULT_PRIORITY);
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
        if (priorityOf(instance) == ADDRESS_OWNER
                || instance.all("state").stream().anyMatch(state -> state.words().contains("MASTER"))) {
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
