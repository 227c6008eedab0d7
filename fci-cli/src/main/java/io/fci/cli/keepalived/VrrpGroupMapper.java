package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import com.google.protobuf.Message;
import io.fci.v1.DependencyClause;
import io.fci.v1.Group;
import io.fci.v1.IpAddress;
import io.fci.v1.Requirement;
import io.fci.v1.Resource;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Makes one group of the nodes' versions of an instance or sync group. Where they disagree, the highest priority wins.
final class VrrpGroupMapper {
    private static final int MAX_NAME = 63;
    private static final int MAX_DEPENDENCIES = 64;

    private record Version(VrrpUnit unit, List<VirtualAddressMapper.Mapped> addresses, Set<String> routes,
            Map<Requirement, ConfigDirective> requirements, Map<Resource, ConfigDirective> hooks) {
        Map<Message, ConfigDirective> parts() {
            var parts = new LinkedHashMap<Message, ConfigDirective>(requirements);
            parts.putAll(hooks);
            addresses.forEach(address -> parts.put(address.spec().build(), address.entry()));
            return parts;
        }
    }

    private final int nodes;
    private final Set<InetAddress> addresses = new HashSet<>();
    private final Set<String> routes = new HashSet<>();
    private final Set<String> names = new HashSet<>();

    VrrpGroupMapper(int nodes) {
        this.nodes = nodes;
    }

    /// The nearest valid name of a group or node. The prefix is used if the text does not begin with a letter.
    static String validName(String text, String prefix, int length) {
        var name = text.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-", "");
        name = name.matches("[a-z].*") ? name : prefix + "-" + name;
        return name.substring(0, Math.min(name.length(), length)).replaceAll("-$", "");
    }

    static String nodeName(String text) {
        return validName(text, "node", MAX_NAME);
    }

    Optional<Group> map(List<VrrpUnit> units) {
        var ranking = new NodeRanking(units);
        var shared = new HashSet<>(units.getFirst().interfaces());
        units.forEach(unit -> shared.retainAll(unit.interfaces()));
        var checks = new LinkedHashMap<String, Map<Requirement, ConfigDirective>>();
        ranking.units()
                .forEach(unit -> checks.put(unit.node().name(), TrackerMapper.map(unit, ranking, local(unit, shared))));
        var joined = PerNodeChecks.joined(checks);
        var versions = ranking.units().stream()
                .map(unit -> version(unit, ranking, local(unit, shared), joined.get(unit.node().name()))).toList();
        var chosen = versions.getFirst();
        versions.forEach(VrrpGroupMapper::reportChecksOfOwnAddresses);
        versions.stream().skip(1).forEach(other -> compare(chosen, other));
        if (chosen.addresses().isEmpty() && chosen.hooks().isEmpty()) {
            report(units, LOST, "no group is written, because it has no address or notify script that can be imported");
            return Optional.empty();
        }
        var group = Group.newBuilder().setName(uniqueName(chosen.unit().head().word(1))).putLabels("imported-from",
                "keepalived");
        report(units, MAPPED, "group " + group.getName());
        var spec = group.getSpecBuilder();
        ranking.place(spec, nodes);
        spec.getPlacementBuilder().addAllRequires(TrackerMapper.withNames(chosen.requirements()));
        routes.addAll(chosen.routes());
        for (var address : chosen.addresses()) {
            addresses.add(address.prefix().ip());
            // Named by the address, so that importing a changed list does not restart the other addresses.
            spec.addResourcesBuilder().setId("ip-" + address.prefix().ip().getHostAddress().replaceAll("[.:]", "-"))
                    .setIpAddress(address.spec());
        }
        var all = spec.getResourcesList().stream().limit(MAX_DEPENDENCIES)
                .map(each -> DependencyClause.newBuilder().addAnyOf(each.getId()).build()).toList();
        if (chosen.addresses().size() > MAX_DEPENDENCIES) {
            chosen.hooks().values().forEach(
                    hook -> hook.report(CHANGED, "waits only for the first " + MAX_DEPENDENCIES + " addresses"));
        }
        chosen.hooks().keySet().forEach(hook -> spec.addResources(hook.toBuilder().addAllDependsOn(all)));
        return Optional.of(group.build());
    }

    /// The interface names that not all nodes share.
    private static Set<String> local(VrrpUnit unit, Set<String> shared) {
        var local = new HashSet<>(unit.interfaces());
        local.removeAll(shared);
        return local;
    }

    private static void reportChecksOfOwnAddresses(Version version) {
        var own = version.addresses().stream().map(address -> address.prefix().ip()).toList();
        version.requirements().forEach((check, entry) -> {
            if (!ScriptCall.testing(check).namesAny(own)) {
                return;
            }
            if (check.getStrict()) {
                entry.report(LOST, "uses the group's own address, so no node can pass it while the group is stopped,"
                        + " and the group would never start; check the node's own address instead");
            } else {
                entry.report(CHANGED, "uses the group's own address, so it cannot tell the nodes apart, and may"
                        + " move the group for nothing; check the node's own address instead");
            }
        });
    }

    private Version version(VrrpUnit unit, NodeRanking ranking, Set<String> local,
            Map<Requirement, ConfigDirective> requirements) {
        var mapped = VirtualAddressMapper.map(unit, local, addresses);
        var routeKeys = VirtualRouteMapper.map(unit, local, mapped, routes);
        return new Version(unit, mapped, routeKeys, requirements,
                NotifyScriptMapper.map(unit, ranking.units().getFirst().priority(), requirements.keySet()));
    }

    private static void compare(Version chosen, Version other) {
        var kept = chosen.parts();
        other.parts().forEach((part, directive) -> {
            if (kept.remove(part) == null) {
                directive.report(LOST, subject(part) + " missing or different on node " + chosen.unit().node().name()
                        + ", whose file is used for all nodes");
            }
        });
        kept.forEach((part, directive) -> directive.report(LOST,
                subject(part) + " missing or different on node " + other.unit().node().name()
                        + ", which now follows this file"));
    }

    private static String subject(Message part) {
        return switch (part) {
            case IpAddress _ -> "the address or its routes are";
            case Requirement _ -> "the check is";
            default -> "the notify scripts or their conditions are";
        };
    }

    private static void report(List<VrrpUnit> units, ImportNote.Result result, String reason) {
        units.forEach(unit -> unit.blocks().forEach(block -> block.report(result, reason)));
    }

    private String uniqueName(String text) {
        var base = validName(text, "vrrp", MAX_NAME - "-99999".length());
        var name = base;
        for (int i = 2; !names.add(name); i++) {
            name = base + "-" + i;
        }
        return name;
    }
}
