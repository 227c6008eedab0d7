package io.fci.core;

import io.fci.consensus.Change;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Scenarios as a subscriber of the log sees them, for tests outside the core.
public final class ScenarioChanges {
    private ScenarioChanges() {}

    /// @param lines commands as in a scenario file
    public static List<Change.Advanced> of(List<String> lines) {
        return of(new Scenario(Path.of("inline.scenario"), lines, ""));
    }

    /// By name. Omits the scenarios with a recovery, which changes the state outside the log.
    public static Map<String, List<Change.Advanced>> ofAllFiles() throws IOException {
        var all = new LinkedHashMap<String, List<Change.Advanced>>();
        for (var scenario : Scenario.in(Path.of("../fci-core/src/test/resources/scenarios"))) {
            if (scenario.head().stream().noneMatch(line -> line.startsWith("recover"))) {
                all.put(scenario.name(), of(scenario));
            }
        }
        return all;
    }

    private static List<Change.Advanced> of(Scenario scenario) {
        var stage = scenario.play();
        var changes = new ArrayList<Change.Advanced>();
        var state = stage.beginning();
        for (var entry : stage.entries()) {
            var applied = Cluster.apply(state, entry);
            changes.add(new Change.Advanced(state, applied));
            state = applied.state();
        }
        return changes;
    }
}
