package io.fci.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// Collects inputs, in the order in which the launcher asks for them, and runs the real script on them in virtual time.
final class ScriptedLauncher {
    /// The node's groups in the order of a sweep, each named after its takeover policy or the lack of one.
    static final List<String> GROUPS = List.of("fenced", "lease", "unlisted");
    private static final String LAUNCHER = "../fci-guard/src/main/dist/fci-launcher";
    private static final String DRIVER = "src/test/resources/sim/scripted-launcher.sh";

    /// The machine under one guard. The limits are in hundredths of a second.
    record Guard(long runsSeconds, boolean hasUnits, boolean hasAddresses, long leaseLimit, long fencedLimit) {}

    record Result(int status, List<String> actions, List<String> log) {}

    private final List<String> inputs = new ArrayList<>();
    private String stop = "";

    void start(Guard guard) {
        inputs.add("guard|" + guard.runsSeconds() + "|" + guard.hasUnits() + "|" + guard.hasAddresses() + "|"
                + guard.leaseLimit() + "|" + guard.fencedLimit());
    }

    /// The two conditions hold until the next reading.
    void clock(long hundredths, boolean unreadLine, boolean removing) {
        inputs.add("clock|" + seconds(hundredths) + "|" + unreadLine + "|" + removing);
    }

    void line(String text) {
        pipe(0, text);
    }

    void timeout(String partialLine) {
        pipe(142, partialLine);
    }

    void guardExits() {
        pipe(1, "");
    }

    /// TERM arrives during the next wait.
    void terminate() {
        stop += "x";
    }

    private void pipe(int status, String text) {
        inputs.add("pipe|" + status + "|" + text + "|" + stop);
    }

    static String seconds(long hundredths) {
        return String.format(Locale.ROOT, "%d.%02d", hundredths / 100, hundredths % 100);
    }

    /// @param home an empty directory
    Result run(Path home) throws IOException, InterruptedException {
        for (var group : GROUPS) {
            Files.createDirectories(home.resolve("fci/test/a").resolve(group));
        }
        Files.createFile(home.resolve("cgroup.procs"));
        Files.createFile(home.resolve("fci/test/a/cgroup.kill"));
        Files.createDirectories(home.resolve("run/addresses"));
        // The orphaned guard must be in /proc. The driver sends no signals.
        Files.writeString(home.resolve("run/guard.pid"), ProcessHandle.current().pid() + "\n");
        Files.writeString(home.resolve("settings"), "cluster.name=test\nnode=a\nrun=" + home.resolve("run"));
        var builder = new ProcessBuilder("/bin/bash", DRIVER, LAUNCHER, home.toString())
                .redirectInput(Files.write(home.resolve("inputs"), inputs).toFile())
                .redirectOutput(home.resolve("actions").toFile()).redirectError(home.resolve("log").toFile());
        builder.environment().keySet().retainAll(Set.of("PATH"));
        builder.environment().put("TZ", "UTC");
        var process = builder.start();
        try {
            var result = new Result(process.waitFor(), Files.readAllLines(home.resolve("actions")),
                    Files.readAllLines(home.resolve("log")));
            assertThat(result.log()).as("only log lines, and no errors of the shell")
                    .allMatch(line -> line.startsWith("2001-09-09T01:46:40.123Z "));
            return result;
        } finally {
            process.destroyForcibly();
        }
    }
}
