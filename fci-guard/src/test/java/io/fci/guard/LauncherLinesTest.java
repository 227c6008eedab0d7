package io.fci.guard;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.testbed.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the launcher makes of lines whose end it did not see. The guard is a shell that writes them and then says nothing more.
class LauncherLinesTest {
    private static final String ENDED = "Guard missed its deadline";

    @TempDir
    Path home;
    private Process launcher;

    private Path heard(String lines) throws IOException {
        return heard(lines, "");
    }

    /// @param then what the guard does after its last word
    private Path heard(String lines, String then) throws IOException {
        var settings = Files.writeString(home.resolve("settings"),
                "cluster.name=t\nnode=a\nrun=%s\ndemo_loopback=true\n".formatted(home.resolve("run")));
        var said = home.resolve("said");
        // In half a second, in hundredths of /proc/uptime.
        launcher = new ProcessBuilder(Path.of("src/main/dist/fci-launcher").toAbsolutePath().toString(), "--settings",
                settings.toString(), "/bin/bash", "-c",
                "read -r now _ < /proc/uptime; soon=$((10#${now/./} + 50)); printf \"" + lines
                        + "\" >&250; " + then + "exec sleep 60",
                "guard").redirectError(said.toFile()).start();
        return said;
    }

    @AfterEach
    void end() throws InterruptedException {
        launcher.destroy();
        assertThat(launcher.waitFor(scaled(20), TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void aDeadlineHoldsWithAnythingBehindIt() throws Exception {
        var said = heard("D ${soon}A\\n");
        Deadline.until("the groups are ended", 10_000, () -> Files.readString(said).contains(ENDED));
        assertThat(said).content().doesNotContain("error");
    }

    @Test
    void anExactDeadlineReplacesTheLaterOneOfAnEmptyNode() throws Exception {
        var said = heard("D 999999999999 999999999999 999999999999 5 1\\nD ${soon}\\n");
        Deadline.until("the groups are ended", 10_000, () -> Files.readString(said).contains(ENDED));
    }

    @Test
    void aGuardThatHangsOnAnEmptyNodeIsNoticed() throws Exception {
        var said = heard("D ${soon} ${soon} ${soon} 5 1\\n");
        Deadline.until("the deadline passes", 10_000, () -> Files.readString(said).contains(ENDED));
    }

    @Test
    @Tag("thorough")
    void whatIsGivenUpBehindADeadlineHasNone() throws Exception {
        var said = heard("D ${soon}Q\\n");
        Deadline.until("it is taken for stuck, and holds nothing", 15_000,
                () -> Files.readString(said).contains("Guard is not responding"));
        assertThat(said).content().doesNotContain(ENDED);
    }

    /// By its own clock a guard may have its lease for longer than its launcher believes.
    @Test
    void whatIsStartedPastTheDeadlineEndsAsWell() throws Exception {
        var place = Files.createDirectories(home.resolve("run/groups/orders.7/web"));
        var ended = home.resolve("ended");
        var said = heard("D ${soon}\\n", """
                until grep -q '%s' %s; do sleep 0.05; done
                (setsid -w bash -c 'read -r me < /proc/self/stat; echo "$me" > "$0/$$"; exec sleep 60' %s; touch %s) &
                """.formatted(ENDED, home.resolve("said"), place, ended));
        Deadline.until("it is ended", 10_000, () -> Files.exists(ended));
        assertThat(said).content().doesNotContain("Guard is not responding");
    }
}
