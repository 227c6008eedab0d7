package io.fci.sim;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The real launcher's times outside its decision step, in virtual time.
class LauncherTimeoutsTest {
    @TempDir
    Path home;
    private final ScriptedLauncher script = new ScriptedLauncher();

    @Test
    void itsStartAndExitWaitForALimitedTime() throws IOException, InterruptedException {
        startGuard(0);
        script.terminate();
        script.guardExits();

        var expected = new ArrayList<>(List.of("flock --wait 5", "kill -TERM"));
        expected.addAll(nCopies(200, "pause 0.05"));
        expected.addAll(List.of("kill -KILL", "pause 0.01"));
        expected.addAll(nCopies(LauncherModel.REMOVAL_TRIES, "pause " + LauncherModel.REMOVAL_PAUSE_MILLIS / 1e3));
        expected.addAll(List.of("start guard", "wait"));
        expected.addAll(nCopies(50, "pause 0.1"));
        assertThat(timing(script.run(home))).isEqualTo(expected);
    }

    @Test
    void theRestartDelayDoublesUntilAGuardLastsTenSeconds() throws IOException, InterruptedException {
        var model = new LauncherModel.RestartDelay();
        var expected = new ArrayList<String>();
        var delays = new ArrayList<Long>();
        for (long seconds : List.of(0, 0, 0, 0, 0, 0, 0, 9, 10, 0, 11)) {
            startGuard(seconds);
            script.guardExits();
            delays.add(model.nextMillis(seconds));
            expected.addAll(List.of("start guard", "wait"));
            expected.addAll(nCopies((int) (delays.getLast() / 50), "pause 0.05"));
        }
        startGuard(0);
        script.terminate();
        script.guardExits();
        expected.add("start guard");

        var result = script.run(home);
        assertThat(timing(result)).containsSequence(expected);
        assertThat(logged(result, "delay_ms")).isEqualTo(delays);
    }

    @Test
    void aGuardThatOutlastsItsStopTimeIsKilledEveryTenSeconds() throws IOException, InterruptedException {
        startGuard(0);
        script.terminate();
        for (long sinceTerm : List.of(0, 8_499, 8_500, 9_499, 9_500)) {
            script.line("A");
            script.clock(1_000 + sinceTerm, false, false);
        }
        script.guardExits();

        assertThat(timing(script.run(home))).containsSequence("start guard", "wait",
                "kill -TERM", "notify EXTEND_TIMEOUT_USEC=90000000", "wait", "wait",
                "kill -KILL", "wait", "wait",
                "kill -KILL", "wait");
    }

    @Test
    void aSilentGuardIsReportedInSeconds() throws IOException, InterruptedException {
        startGuard(0);
        script.line("A");
        for (long waited = 0; waited <= LauncherModel.STUCK; waited += LauncherModel.MAX_WAIT) {
            script.clock(waited, false, false);
            script.timeout("");
        }
        script.clock(1_000, false, false);
        script.terminate();
        script.guardExits();

        assertThat(logged(script.run(home), "silent_s")).containsExactly(5L);
    }

    private void startGuard(long runsSeconds) {
        script.start(new ScriptedLauncher.Guard(runsSeconds, false, false, 1, 1));
        script.clock(0, false, false);
    }

    /// Without the details that [LauncherReplayTest] compares.
    private static List<String> timing(ScriptedLauncher.Result result) {
        assertThat(result.status()).isZero();
        return result.actions().stream().filter(line -> !line.equals("kill groups") && !line.equals("kill units"))
                .map(line -> line.startsWith("wait ") ? "wait" : line).toList();
    }

    /// The values of a key that ends its log lines.
    private static List<Long> logged(ScriptedLauncher.Result result, String key) {
        return result.log().stream().filter(line -> line.contains(" " + key + "="))
                .map(line -> Long.valueOf(line.substring(line.lastIndexOf('=') + 1))).toList();
    }
}
