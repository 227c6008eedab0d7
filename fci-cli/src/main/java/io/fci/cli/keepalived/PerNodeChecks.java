package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;

import io.fci.v1.Requirement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Joins the scripts that differ between the nodes' files into requirements that choose their command by `FCI_NODE`.
/// Otherwise every node would run the master's command, which often tests the master.
final class PerNodeChecks {
    private PerNodeChecks() {}

    /// Scripts with the same name and settings become one requirement. A node without such a script passes it.
    private record Tracker(String name, Requirement settings) {
        static Tracker of(Requirement check, ConfigDirective entry) {
            var settings = check.toBuilder();
            settings.getExecBuilder().clearCommand();
            return new Tracker(entry.keyword(), settings.build());
        }
    }

    /// @param byNode each node's requirements, with the line that tracks each
    /// @return the same, if the joined requirements would exceed a limit
    static Map<String, Map<Requirement, ConfigDirective>> joined(
            Map<String, Map<Requirement, ConfigDirective>> byNode) {
        var commands = new LinkedHashMap<Tracker, Map<String, ScriptCall>>();
        var entries = new HashMap<Tracker, ConfigDirective>();
        var differing = new ArrayList<ConfigDirective>();
        byNode.forEach((node, checks) -> checks.forEach((check, entry) -> {
            if (differs(check, byNode)) {
                var tracker = Tracker.of(check, entry);
                commands.computeIfAbsent(tracker, _ -> new TreeMap<>()).put(node, ScriptCall.testing(check));
                entries.putIfAbsent(tracker, entry);
                differing.add(entry);
            }
        }));
        var joined = new LinkedHashMap<String, Map<Requirement, ConfigDirective>>();
        byNode.forEach((node, checks) -> {
            var own = new LinkedHashMap<>(checks);
            own.keySet().removeIf(check -> differs(check, byNode));
            commands.forEach((tracker, calls) -> own.put(selecting(tracker, calls), entries.get(tracker)));
            joined.put(node, own);
        });
        if (joined.values().stream().anyMatch(checks -> checks.size() > TrackerMapper.MAX_REQUIREMENTS
                || !checks.keySet().stream().map(ScriptCall::testing).allMatch(ScriptCall::fits))) {
            return byNode;
        }
        differing.forEach(entry -> entry.report(CHANGED, "differs between the nodes, so the requirement chooses its"
                + " command by $FCI_NODE; a node without this check passes it"));
        return joined;
    }

    private static boolean differs(Requirement check, Map<String, Map<Requirement, ConfigDirective>> byNode) {
        return check.hasExec() && !byNode.values().stream().allMatch(checks -> checks.containsKey(check));
    }

    private static Requirement selecting(Tracker tracker, Map<String, ScriptCall> calls) {
        var script = calls.entrySet().stream().map(each -> each.getKey() + ") exec " + each.getValue().text() + " ;;")
                .collect(Collectors.joining(" ", "case $FCI_NODE in ", " esac"));
        var check = tracker.settings().toBuilder();
        check.getExecBuilder().addAllCommand(ScriptCall.shell(script).command());
        return check.build();
    }
}
