package io.fci.core.validate;

import io.fci.core.placement.Verdicts;
import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckResult.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Compares the configuration files of the nodes.
public final class SettingsChecks {
    public static final String PROFILE = "profile";
    public static final String SELF_FENCE = "self_fence";
    public static final String INTERNAL_NETWORKS = "internal_networks";

    /// A cluster works with these differences, although they are rarely intended.
    private static final List<String> MAY_DIFFER = List.of(PROFILE, SELF_FENCE, INTERNAL_NETWORKS);

    private SettingsChecks() {}

    /// @param settings of the nodes that reported them
    static List<CheckResult> judge(SortedMap<NodeName, SortedMap<String, String>> settings, int nodes) {
        var holders = new TreeMap<String, TreeMap<String, List<NodeName>>>();
        settings.forEach((node, own) -> own.forEach((key, value) -> holders.computeIfAbsent(key, _ -> new TreeMap<>())
                .computeIfAbsent(value, _ -> new ArrayList<>()).add(node)));
        var results = new ArrayList<CheckResult>();
        holders.forEach((key, values) -> {
            if (values.size() > 1) {
                results.add(CheckId.SETTINGS.result(MAY_DIFFER.contains(key) ? Verdict.WARNING : Verdict.FAILURE, key,
                        values.entrySet().stream().map(each -> each.getKey() + " on " + Verdicts.join(each.getValue()))
                                .collect(Collectors.joining("; ")),
                        "Use the same value in every node's configuration file, and restart the changed nodes one at a"
                                + " time.")
                        .measured(values.size(), 1, "values"));
            }
        });
        if (settings.size() < nodes) {
            results.add(CheckId.SETTINGS.skipped(StateChecks.CLUSTER,
                    "only " + settings.size() + " of " + nodes + " nodes reported their settings"));
        } else if (results.isEmpty()) {
            results.add(
                    CheckId.SETTINGS.pass(StateChecks.CLUSTER, "all nodes agree on " + holders.size() + " settings"));
        }
        return results;
    }
}
