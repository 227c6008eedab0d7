package io.fci.consensus.ratis.recovery;

import io.fci.core.command.Recovery;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.State;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// What the operator is shown before and after a recovery.
final class RecoveryReport {
    private static final int MAX_LISTED = 20;

    private RecoveryReport() {}

    static List<String> plan(RecoverySource source, Recovery recovery, State first, List<String> found) {
        var members = recovery.members().stream().map(member -> member.name()).toList();
        var lines = new ArrayList<String>();
        lines.add("Source:        " + (source.isBackup() ? "backup" : "log of " + recovery.node()) + ", revision "
                + source.state().revision());
        lines.add("May be lost:   every change after " + time(source.wallMillis()));
        lines.add("Groups:        " + list(first.groups().keySet()));
        lines.add("Members:       " + list(members));
        lines.add("Must be off:   " + list(recovery.declaredOff()));
        lines.add("Clock:         " + time(recovery.wallMillis()) + " (must be correct, or epochs may repeat)");
        lines.add("New revision:  " + recovery.revision());
        var warnings = new ArrayList<>(found);
        if (source.damaged()) {
            warnings.add("The log is damaged, and its last entries are lost. Prefer another node or a recent backup.");
        }
        if (recovery.revision() > recovery.wallMillis() * 1000) {
            warnings.add("The new revision is ahead of the clock. A later recovery needs a higher --epochs-above.");
        }
        add(warnings, first.nodes().values().stream().filter(node -> !node.voter()).map(Node::name).toList(),
                "These nodes are not in the configuration file. They stay listed, without a vote and with their"
                        + " placement and fencing settings, until 'fci node remove'");
        add(warnings, groups(first, group -> members.stream().noneMatch(group.spec()::mayRunOn)),
                "These groups have no possible owner among the members, and stay blocked until 'fci update'");
        add(warnings, groups(first, group -> group.waiting().isPresent()),
                "These groups wait until every former node has rejoined, or is fenced or confirmed to be down as"
                        + " their takeover policy requires");
        add(warnings, first.nodes().values().stream().filter(node -> !node.fencing().devices().isEmpty())
                .filter(node -> source.state().node(node.name())
                        .filter(former -> !former.addresses().equals(node.addresses())).isPresent())
                .map(Node::name).toList(),
                "These nodes have new addresses. Check that their fencing devices control the right machines");
        add(warnings, first.nodes().values().stream()
                .filter(node -> node.fencing().devices().stream().anyMatch(
                        device -> !device.runOn().isEmpty() && device.runOn().stream().noneMatch(members::contains)))
                .map(Node::name).toList(), "These nodes have a fencing device that no member may run");
        add(warnings, first.access().active().stream().map(user -> user.name() + " (" + user.role() + ")").toList(),
                "Access returns to the source's state, with roles " + (first.access().enforced() ? "on" : "off")
                        + ". Repeat any later 'fci user revoke'. These keys will work");
        if (!first.access().enforced() && first.access().active().isEmpty()) {
            lines.add("Access:        roles are off; repeat any later 'fci roles' or 'fci user revoke'");
        }
        warnings.forEach(warning -> lines.add("Warning: " + warning));
        return lines;
    }

    static List<String> done(Recovery recovery, Optional<Path> kept) {
        var lines = new ArrayList<>(List.of("", "Recovered node " + recovery.node() + "."
                + kept.map(path -> " Its previous data is in " + path + ".").orElse(""),
                "Start it: systemctl start fci"));
        var others = recovery.members().stream().map(member -> member.name())
                .filter(name -> !name.equals(recovery.node())).toList();
        if (!others.isEmpty()) {
            lines.add("Then, on " + list(others) + ": fci recover --join " + recovery.node()
                    + " && systemctl start fci");
        }
        return lines;
    }

    static String list(Collection<?> items) {
        return items.isEmpty()
                ? "none"
                : items.stream().limit(MAX_LISTED).map(Object::toString).collect(Collectors.joining(", "))
                        + (items.size() > MAX_LISTED ? " and " + (items.size() - MAX_LISTED) + " more" : "");
    }

    private static List<?> groups(State state, Predicate<Group> affected) {
        return state.groups().values().stream().filter(affected).map(Group::name).toList();
    }

    private static void add(List<String> warnings, List<?> affected, String text) {
        if (!affected.isEmpty()) {
            warnings.add(text + ": " + list(affected));
        }
    }

    private static Instant time(long wallMillis) {
        return Instant.ofEpochMilli(wallMillis).truncatedTo(ChronoUnit.SECONDS);
    }
}
