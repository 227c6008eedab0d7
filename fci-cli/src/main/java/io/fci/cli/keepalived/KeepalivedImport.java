package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import io.fci.v1.Group;
import io.fci.v1.GroupSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The groups that replace the keepalived configurations of a set of nodes, and what became of each directive.
public record KeepalivedImport(List<Group> groups, List<ImportNote> notes) {
    /// @param arguments one `FILE` or `NODE=FILE` per node
    /// @throws IllegalArgumentException if a file is unreadable or malformed; the message names the file and the line
    public static KeepalivedImport of(List<String> arguments) {
        var notes = new LinkedHashSet<ImportNote>();
        var nodes = read(ImportSource.of(arguments), notes);
        var mapper = new VrrpGroupMapper(nodes.size());
        var groups = new ArrayList<Group>();
        matched(nodes).forEach(units -> mapper.map(units).ifPresent(groups::add));
        nodes.forEach(node -> UnmappedKeywords.complete(node.root()).forEach(notes::add));
        return new KeepalivedImport(groups, notes.stream()
                .sorted(Comparator.comparing(ImportNote::file).thenComparingInt(ImportNote::line)).toList());
    }

    /// The same with groups that are created without being started.
    public KeepalivedImport offline() {
        return new KeepalivedImport(groups.stream().map(group -> group.toBuilder()
                .setSpec(group.getSpec().toBuilder().setDesiredState(GroupSpec.DesiredState.DESIRED_STATE_OFFLINE))
                .build()).toList(), notes);
    }

    public long count(ImportNote.Result result) {
        return notes.stream().filter(note -> note.result() == result).count();
    }

    private static List<KeepalivedNode> read(List<ImportSource> sources, Set<ImportNote> notes) {
        var nodes = new ArrayList<KeepalivedNode>();
        var skipped = new LinkedHashSet<ConfigLine>();
        var applied = new HashSet<String>();
        var total = new ExpansionBudget();
        for (var source : sources) {
            var text = new ConfigPreprocessor(source.file(), source.id());
            text.lines().forEach(line -> total.spend(line, line.text().length()));
            notes.addAll(text.notes());
            text.conditions().forEach((line, applies) -> {
                if (applies) {
                    applied.add(line.text());
                } else {
                    skipped.add(line);
                }
            });
            var root = DirectiveParser.parse(source.file(), text.lines());
            if (root.all("vrrp_instance").isEmpty()) {
                if (text.notes().isEmpty() && root.children().stream().allMatch(each -> each.children().isEmpty())) {
                    throw root.line()
                            .malformed("this is not a keepalived configuration: it has no block with settings");
                }
                notes.add(root.line().note("vrrp_instance", LOST, "the file has none, so nothing is imported from it"));
            }
            if (sources.size() > 1 && (source.guessed() || !source.id().equals(source.node()))) {
                notes.add(root.line().note("node", CHANGED,
                        "assumed to be FCI's node " + source.node() + "; give the file as NODE=FILE to name it"));
            }
            nodes.add(new KeepalivedNode(source.node(), root));
        }
        skipped.forEach(line -> notes.add(applied.contains(line.text())
                ? line.note("@", MAPPED, "evaluated for each node")
                : line.note("@", LOST,
                        "applies to none of the imported nodes; give the file as NODE=FILE for each node")));
        return nodes;
    }

    /// For each group, the units that describe it: at most one per node.
    private static List<List<VrrpUnit>> matched(List<KeepalivedNode> nodes) {
        var groups = new ArrayList<List<VrrpUnit>>();
        var byIdentity = new HashMap<String, List<VrrpUnit>>();
        for (var node : nodes) {
            for (var unit : node.units()) {
                var identities = unit.identities();
                var group = identities.stream().filter(byIdentity::containsKey).map(byIdentity::get)
                        .filter(each -> each.getLast().node() != node).findFirst().orElseGet(ArrayList::new);
                if (group.isEmpty()) {
                    groups.add(group);
                }
                group.add(unit);
                identities.forEach(identity -> byIdentity.putIfAbsent(identity, group));
            }
        }
        return groups;
    }
}
