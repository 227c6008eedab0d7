package io.fci.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The real launcher and the simulator's model agree on the state, the actions and the next wait in every round.
class LauncherReplayTest {
    private static final int GUARDS = 48;
    private static final int SLOW_GUARDS = 8;

    @TempDir
    Path home;
    private final Set<String> transitions = new TreeSet<>();
    private final Set<String> boundariesMet = new TreeSet<>();

    @Test
    void theyAgreeInEveryTransitionAndAtEveryBoundary() throws IOException, InterruptedException {
        replay(1);
        assertThat(transitions).containsExactlyInAnyOrder("IDLE -> THAWING",
                "THAWING -> HELD", "THAWING -> EXPIRED", "THAWING -> IDLE",
                "HELD -> EXPIRED", "HELD -> IDLE",
                "EXPIRED -> ESCALATED", "EXPIRED -> THAWING", "EXPIRED -> IDLE",
                "ESCALATED -> THAWING", "ESCALATED -> IDLE");
        for (var boundary : List.of("last tick", "freeze", "pause", "expiry", "extension", "escalate", "latest",
                "sweep", "tick before sweep", "lease limit", "fenced limit")) {
            assertThat(boundariesMet).contains(boundary + " -1", boundary + " 0", boundary + " 1");
        }
        assertThat(boundariesMet).contains("stuck -1", "stuck 0");
    }

    @Test
    @Tag("thorough")
    void theyAgreeOnFreshTraces() throws IOException, InterruptedException {
        replay(Long.getLong("launcher.seed", ThreadLocalRandom.current().nextLong(1_000_000_000)));
    }

    private void replay(long seed) throws IOException, InterruptedException {
        var dice = new Dice(seed);
        var script = new ScriptedLauncher();
        var expected = new ArrayList<String>();
        for (int guard = 1; guard <= GUARDS; guard++) {
            var trace = new LauncherTrace(dice, script, guard > GUARDS - SLOW_GUARDS);
            trace.generate();
            if (guard == GUARDS) {
                script.terminate();
            }
            script.guardExits();
            expected.addAll(trace.expected);
            expected.add("kill groups");
            transitions.addAll(trace.transitions);
            boundariesMet.addAll(trace.boundariesMet);
        }
        var result = script.run(home);
        var actual = result.actions().stream().dropWhile(line -> !line.equals("start guard")).toList();
        int same = 0;
        while (same < Math.min(actual.size(), expected.size()) && actual.get(same).equals(expected.get(same))) {
            same++;
        }
        int from = Math.max(0, same - 10);
        int to = Math.min(same + 1, expected.size());
        assertThat(String.join("\n", actual.subList(from, Math.min(to, actual.size()))))
                .as("the script (actual) and the model (expected); replay: mvn test -pl ratis-server -am"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Dtest=LauncherReplayTest -Dlauncher.seed=" + seed)
                .isEqualTo(String.join("\n", expected.subList(from, to)));
        assertThat(result.status()).isZero();
    }
}
