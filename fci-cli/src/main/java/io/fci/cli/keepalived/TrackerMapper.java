package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.IGNORED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import io.fci.v1.Requirement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Maps one node's `track_*` lists to requirements. Without a weight a failure means FAULT, which is `strict`.
final class TrackerMapper {
    static final int MAX_REQUIREMENTS = 16;
    private static final int MAX_WEIGHT = 254;

    private final VrrpUnit unit;
    private final NodeRanking ranking;
    private final Set<String> local;
    private final Map<Requirement, ConfigDirective> requirements = new LinkedHashMap<>();

    private TrackerMapper(VrrpUnit unit, NodeRanking ranking, Set<String> local) {
        this.unit = unit;
        this.ranking = ranking;
        this.local = local;
    }

    /// @param local interface names that not all nodes share
    static Map<Requirement, ConfigDirective> map(VrrpUnit unit, NodeRanking ranking, Set<String> local) {
        var mapper = new TrackerMapper(unit, ranking, local);
        for (var block : unit.blocks()) {
            for (var kind : List.of("track_script", "track_process", "track_file")) {
                tracked(block, kind).forEach(entry -> mapper.named(block, kind, entry));
            }
            tracked(block, "track_interface").forEach(entry -> mapper.weighted(block, entry,
                    TrackerDefinitions.link(entry.interfaceName(0)), List.of(entry)));
        }
        unit.instances().forEach(mapper::implicitLinks);
        return mapper.requirements;
    }

    /// Names each program after its tracker, because most would be shown as `exec:/usr/bin/env`. This comes last,
    /// because checks are the same whatever the nodes' files call them.
    static List<Requirement> withNames(Map<Requirement, ConfigDirective> requirements) {
        var used = new HashSet<String>();
        var named = new ArrayList<Requirement>();
        requirements.forEach((check, entry) -> named.add(
                check.hasExec() && entry.keyword().matches("[A-Za-z0-9_.-]{1,63}") && used.add(entry.keyword())
                        ? check.toBuilder().setName(entry.keyword()).build()
                        : check));
        return named;
    }

    private static List<ConfigDirective> tracked(ConfigDirective block, String kind) {
        var byName = new LinkedHashMap<String, ConfigDirective>();
        for (var entry : block.entries("placement.requires", kind)) {
            if (byName.putIfAbsent(entry.keyword(), entry) != null) {
                entry.report(IGNORED, "already tracked above, and keepalived uses the first entry");
            }
        }
        return List.copyOf(byName.values());
    }

    /// keepalived tracks the interfaces of an instance, its addresses and its routes without being told to.
    private void implicitLinks(ConfigDirective instance) {
        var untracked = instance.all("dont_track_primary");
        untracked.forEach(each -> each.report(CHANGED,
                "no link requirement is added, but FCI still monitors the interface of each address"));
        var primary = unit.node().interfaceOf(instance);
        if (untracked.isEmpty() && !primary.isEmpty()) {
            add(instance.all("interface").reversed().stream().findFirst().orElse(instance),
                    TrackerDefinitions.link(primary).setStrict(true).build());
        }
        for (var list : instance.all("virtual_ipaddress", "virtual_ipaddress_excluded", "virtual_routes")) {
            for (var entry : list.children()) {
                int device = Math.max(entry.words().lastIndexOf("dev"), entry.words().lastIndexOf("oif")) + 1;
                if (device > 0 && !entry.words().contains("no_track") && !entry.interfaceName(device).equals(primary)) {
                    add(entry, TrackerDefinitions.link(entry.interfaceName(device)).setStrict(true).build());
                }
            }
        }
    }

    private void named(ConfigDirective block, String kind, ConfigDirective entry) {
        var definition = unit.node().definition(kind, entry.keyword());
        var check = definition.flatMap(each -> TrackerDefinitions.of(each, unit.node().scriptUser()));
        if (check.isEmpty()) {
            entry.report(IGNORED, "the definition is missing or incomplete, so keepalived does not track it either");
            definition.ifPresent(each -> each.reportBlock(IGNORED, "does not say what to check"));
            return;
        }
        if (!unit.node().precedes(definition.get(), block)) {
            entry.report(CHANGED, "keepalived skips it, because it is defined after its use; FCI checks it");
        }
        var settings = Stream
                .concat(definition.get().setting("weight", "strict, if the weight is 0").stream(), Stream.of(entry))
                .toList();
        if (kind.equals("track_file") && weight(settings, 1) != 0) {
            entry.report(LOST,
                    "the file's value changes the priority, and FCI has no variable priorities; only weight 0 is imported");
        } else {
            weighted(block, entry, check.get(), settings);
        }
    }

    private static int weight(List<ConfigDirective> settings, int fallback) {
        int weight = fallback;
        for (var setting : settings) {
            int at = setting.words().lastIndexOf("weight");
            weight = at < 0 ? weight : (int) setting.leadingNumber(at + 1, -MAX_WEIGHT, MAX_WEIGHT, weight);
        }
        return weight;
    }

    /// @param settings where a weight may be given; later ones override earlier ones
    private void weighted(ConfigDirective block, ConfigDirective entry, Requirement.Builder check,
            List<ConfigDirective> settings) {
        if (entry.words().size() > 1 && !entry.word(1).equals("weight")) {
            entry.report(LOST, "unknown text after the name; write one name per line");
        }
        int weight = weight(settings, 0);
        boolean discarded = block != unit.head()
                && unit.head().all("sync_group_tracking_weight", "global_tracking").isEmpty();
        check.setStrict(weight == 0 || discarded && check.hasLink());
        if (!check.getStrict()) {
            (discarded
                    ? Optional.of(
                            "keepalived skips a weighted check in a member of a sync group; FCI moves the group when it fails")
                    : ranking.caveat(weight)).ifPresent(caveat -> entry.report(CHANGED, caveat));
            check.setWeight(Math.abs(weight));
        }
        if (settings.reversed().stream().map(each -> each.words().getLast())
                .filter(word -> word.matches("(no)?reverse"))
                .findFirst().filter("reverse"::equals).isPresent()) {
            check.setExec(ScriptCall.testing(check.build()).negated().exec());
        }
        add(entry.report(MAPPED, check.getStrict() ? "a strict requirement" : "a requirement with a weight"),
                check.build());
    }

    private void add(ConfigDirective entry, Requirement requirement) {
        if (requirement.hasLink() && local.contains(requirement.getLink())) {
            entry.report(CHANGED,
                    "the nodes use different interface names, so FCI finds the interface by the address's subnet and has no link requirement");
        } else if (!ScriptCall.testing(requirement).fits()) {
            entry.report(LOST, "the command is too long; put it into a script");
        } else if (requirements.size() == MAX_REQUIREMENTS && !requirements.containsKey(requirement)) {
            entry.report(LOST, "a group takes at most " + MAX_REQUIREMENTS + " requirements");
        } else {
            requirements.putIfAbsent(requirement, entry);
        }
    }
}
