package io.fci.transport.guard;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// How systemd units run under FCI on this node.
///
/// @param lines as [io.fci.guard.protocol.ProbeRequest.PlanUnit] describes them
public record UnitPlan(List<String> lines) {
    /// The variables from which `fci-unit` reads the plan of one resource.
    public Map<String, String> environment() {
        var variables = new TreeMap<>(Map.of("FCI_UNIT_SETTINGS", of("setting").collect(Collectors.joining("\n")),
                "FCI_UNIT_STEPS", of("service").skip(1).collect(Collectors.joining(" "))));
        variables.values().removeIf(String::isEmpty);
        return variables;
    }

    List<String> warnings() {
        var contained = of("service").toList();
        var warnings = new ArrayList<String>();
        var outside = pairs("outside").filter(pair -> !contained.contains(pair[0]))
                .map(pair -> pair[1] + pair[0]).collect(Collectors.joining(", "));
        if (!outside.isEmpty()) {
            warnings.add("FCI does not stop these units with the group, so they can run on several nodes: " + outside);
        }
        pairs("lost").collect(Collectors.groupingBy(pair -> pair[0], TreeMap::new,
                Collectors.mapping(pair -> pair[1], Collectors.joining(", "))))
                .forEach((unit, limits) -> warnings.add("in FCI's slice, " + unit + " does not get " + limits));
        return warnings;
    }

    private Stream<String[]> pairs(String kind) {
        return of(kind).distinct().map(rest -> rest.split(" ", 2));
    }

    private Stream<String> of(String kind) {
        return lines.stream().filter(line -> line.startsWith(kind + " "))
                .map(line -> line.substring(kind.length() + 1));
    }
}
