package io.fci.acceptance.compatibility;

import static io.fci.acceptance.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.PrintedCommands;
import io.fci.acceptance.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What an application developer does, as an ordinary user.
@Tag("thorough")
@Timeout(600)
class WithoutRootIT {
    private static final Pattern OUTAGE = Pattern.compile("(?:answers,|outage|median) (\\d+) ms");

    @TempDir
    private static Path checkout;

    @BeforeAll
    static void copy() {
        LoopbackCluster.copyCheckout(checkout);
    }

    @Test
    void theCommandsOfTheReadmeRunAService() {
        var commands = new PrintedCommands("README.md").block("./scripts/three-nodes up")
                // Closing the cluster does that, after the failover.
                .replace("./scripts/three-nodes down", "");
        try (var cluster = new LoopbackCluster(checkout)) {
            // The copy has no sources to build, and a busy test machine needs a longer lease.
            assertThat(cluster.output(commands.replace("--loopback", "--loopback --dist dist --profile safe")))
                    .contains("web is online on n1");
            eventually("the service has failed over", LoopbackCluster.TIMEOUT,
                    () -> cluster.run("scripts/fci explain web").out(),
                    text -> text.startsWith("web is online on n2") && text.contains("n1 was lost"));
        }
    }

    @Test
    void theDemoPrintsOneOutageAndNoNegativeDuration() {
        try (var cluster = new LoopbackCluster(checkout)) {
            // The copy has no sources to build.
            var output = cluster.output("touch dist/lib/.archives; scripts/demo");

            assertThat(output).contains("the service failed over").doesNotContainPattern("-\\d+ ms");
            assertThat(OUTAGE.matcher(output).results().map(figure -> figure.group(1)).distinct()).as(output)
                    .hasSize(1);
        }
    }

    @Test
    void thePythonExampleFollowsItsGroupWhenItsEndpointCrashes() {
        try (var cluster = new LoopbackCluster(checkout)) {
            assertThat(cluster.output("scripts/three-nodes up --dist dist --profile safe"))
                    .contains("FCI_ENDPOINTS=127.");
            cluster.output("examples/python/generate-stubs");
            var example = "eval \"$(scripts/three-nodes env)\"; /usr/bin/python3 examples/python/follow.py";
            var follower = CompletableFuture.supplyAsync(() -> cluster.run(example + " > followed"),
                    Thread::startVirtualThread);
            awaitLine(cluster, follower, "hello is online on nodes/n1");

            cluster.output("scripts/three-nodes kill n1");
            awaitLine(cluster, follower, "hello is online on nodes/n2");
            assertThat(cluster.output(example + " --no-watch")).contains("GROUP_EXISTS");
            assertThat(cluster.run("scripts/three-nodes status").out()).containsPattern("n1 \\S+ crashed");
            cluster.output("scripts/three-nodes start n1");
            assertThat(cluster.output("scripts/three-nodes dashboard n2")).startsWith("https://127.");
            cluster.output("scripts/fci delete hello --force");

            assertThat(follower.join().orFail().err()).contains("resuming at revision");
        }
    }

    private static void awaitLine(LoopbackCluster cluster, CompletableFuture<Shell.Ran> follower, String line) {
        eventually(line, LoopbackCluster.TIMEOUT, () -> {
            assertThat(follower).isNotDone();
            return cluster.run("cat followed").out();
        }, text -> text.contains(line));
    }

    @Test
    void aKillEndsEvenAnEscapedProcessAndNothingOfAnotherCluster() throws IOException {
        ProcessHandle other;
        try (var first = new LoopbackCluster(checkout); var second = new LoopbackCluster(checkout)) {
            var own = startEscapingService(first);
            other = startEscapingService(second);
            assertThat(Files.getPosixFilePermissions(first.directory))
                    .isEqualTo(PosixFilePermissions.fromString("rwx------"));
            assertThat(first.run("eval \"$(scripts/three-nodes env)\"; FCI_TLS_DIR=" + second.directory
                    + "/tls dist/bin/fci get groups --timeout 3s").code()).isNotZero();
            assertThat(first.run("scripts/three-nodes up --nodes 3").err()).contains("a cluster exists");

            first.output("scripts/three-nodes kill n1");

            assertThat(own.isAlive()).isFalse();
            assertThat(other.isAlive()).isTrue();
            assertThat(first.output("scripts/three-nodes up; scripts/fci get groups")).contains("n1 started", "escape");
        }
        assertThat(other.isAlive()).isFalse();
    }

    private static ProcessHandle startEscapingService(LoopbackCluster cluster) {
        assertThat(cluster.output("scripts/three-nodes up --dist dist --nodes 1")).contains("with the profile vm");
        cluster.output("""
                echo 'env -i setsid -f sh -c "echo \\$\\$ > $0.pid; exec sleep 900"; exec sleep 900' > $FCI_LAB_DIR/s
                scripts/fci create escape --no-wait --process "/bin/sh $FCI_LAB_DIR/s"
                """);
        var pid = eventually("the service has started", LoopbackCluster.TIMEOUT,
                () -> cluster.run("cat $FCI_LAB_DIR/s.pid").out().strip(), text -> !text.isEmpty());
        return ProcessHandle.of(Long.parseLong(pid)).orElseThrow();
    }

    @Test
    void theScriptsExplainThemselvesWithoutAClusterAndWithoutLinux() {
        try (var cluster = new LoopbackCluster(checkout)) {
            assertThat(cluster.output("scripts/fci --help")).contains("Usage");
            assertThat(cluster.run("scripts/fci status").err()).contains("three-nodes up");
            for (var script : List.of("demo", "dev", "fci", "test", "three-nodes")) {
                assertThat(cluster.run("OSTYPE=darwin24 scripts/" + script).err()).contains("only on Linux");
            }
        }
    }
}
