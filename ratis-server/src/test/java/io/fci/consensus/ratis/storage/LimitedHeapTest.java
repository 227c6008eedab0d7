package io.fci.consensus.ratis.storage;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.config.NodeConfig;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.ratis.Asking;
import io.fci.consensus.ratis.Lab;
import io.fci.consensus.ratis.RaftJournal;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.workaround.LogFiles;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.time.SystemClock;
import io.fci.transport.PeerNetwork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Data that an earlier release could write, opened in a JVM whose heap holds neither the log nor two states.
@Tag("thorough")
class LimitedHeapTest {
    @TempDir
    Path data;

    @Test
    @Timeout(600)
    void aLongLogIsReplayedCompactedAndReopened() throws CannotStart, IOException, InterruptedException {
        run("128m", new Shape(110, 7, 15, 4_000, 200));
        if (Boolean.getBoolean("fci.full")) {
            // 56 MB of short values and 106 MB of long ones, with the daemon's default heap.
            run("512m", new Shape(3_000, 10, 40, 30, 0));
            run("512m", new Shape(250, 7, 15, 4_000, 1_000));
        }
    }

    /// @param ballast the number of large entries that change nothing
    private record Shape(int groups, int processes, int variables, int length, int ballast) {}

    private void run(String heap, Shape shape) throws CannotStart, IOException, InterruptedException {
        var directory = Files.createTempDirectory(data, "node");
        var config = config(directory);
        var marker = new DataMarker(config);
        marker.admit();
        writeLog(config, Files.createDirectories(marker.current()), shape);
        Files.createDirectory(marker.current().resolveSibling("sm"));
        marker.joined();
        var output = data.resolve("output");
        var child = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx" + heap, "-XX:+UseSerialGC", "-XX:NewRatio=5", "-XX:TieredStopAtLevel=1",
                "-XX:MinHeapFreeRatio=30", "-XX:MaxHeapFreeRatio=30", "-XX:-ShrinkHeapInSteps",
                "-XX:+UseCompactObjectHeaders", "-XX:+ExitOnOutOfMemoryError", "-cp",
                System.getProperty("java.class.path"), Child.class.getName(), directory.toString(),
                String.valueOf(shape.groups())).redirectErrorStream(true).redirectOutput(output.toFile());
        for (var phase : List.of("replay", "delete")) {
            child.environment().put("PHASE", phase);
            var process = child.start();
            try {
                assertThat(process.waitFor(scaled(3), TimeUnit.MINUTES) && process.exitValue() == 0)
                        .as("%s: %s", phase, Files.readString(output)).isTrue();
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    private static NodeConfig config(Path directory) {
        return Lab.config("n1", new UUID(1, 1), directory, Lab.freePorts());
    }

    /// At the first feature level, which has no quota.
    private static void writeLog(NodeConfig config, Path current, Shape shape) throws IOException {
        Files.writeString(current.resolve("raft-meta"), "term=1\nvotedFor=n1\n");
        var members = Lab.NAMES.stream()
                .map(name -> new Command.ClusterInit.Member(name, config.addressesOf(name), true)).toList();
        var segment = new ArrayList<LogEntryProto>();
        int last = shape.groups() + shape.ballast();
        int bytes = 0;
        for (int index = 0; index <= last; index++) {
            var proposal = index == 0
                    ? Proposal.of(new Command.ClusterInit(config.clusterId().toString(), members))
                    : index <= shape.groups() ? create("g" + index, shape) : Asking.ballast();
            segment.add(LogFiles.entry(1, index, EntryCodec.encode(new Entry(index, index, List.of(proposal)))));
            bytes += segment.getLast().getSerializedSize();
            if (bytes > 7 << 20) {
                LogFiles.write(current, segment, false);
                segment.clear();
                bytes = 0;
            }
        }
        segment.add(LogFiles.commitRecord(1, last + 1));
        LogFiles.write(current, segment, true);
    }

    private static Proposal create(String name, Shape shape) {
        var environment = new TreeMap<String, String>();
        IntStream.range(0, shape.variables())
                .forEach(i -> environment.put("VARIABLE_" + i, "x".repeat(shape.length())));
        var resources = IntStream.range(0, shape.processes()).mapToObj(i -> new ResourceSpec(new ResourceName("p" + i),
                List.of(), ResourcePolicy.DEFAULT, new ResourceKind.Process(List.of("/bin/cat"), environment,
                        Optional.empty(), Optional.empty(), ResourceKind.Process.SIGTERM)))
                .toList();
        return Proposal.of(new Command.CreateGroup(new GroupName(name),
                new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, resources, ""), Sorted.empty(),
                Group.Desired.OFFLINE));
    }

    /// Exits without a shutdown, like a crash.
    static final class Child {
        private Child() {}

        public static void main(String[] arguments) {
            try {
                run(config(Path.of(arguments[0])), Integer.parseInt(arguments[1]));
                Runtime.getRuntime().halt(0);
            } catch (Exception | AssertionError e) {
                fail(e);
            }
        }

        private static void run(NodeConfig config, int groups) throws Exception {
            // The replay runs without a quorum: a new term would close a segment, after which Ratis evicts by itself.
            boolean replay = "replay".equals(System.getenv("PHASE"));
            var journal = new RaftJournal(PeerNetwork.of(replay ? config : Lab.withoutPeers(config), Optional.empty()),
                    Cluster::apply,
                    new SystemClock(), Lab.NO_DUTIES, Child::fail);
            journal.start();
            if (replay) {
                var current = new DataMarker(config).current().toFile();
                Lab.await("a snapshot and a purge", Duration.ofMinutes(2),
                        () -> current.list((_, name) -> name.startsWith("log_")).length == 1);
            }
            assertThat(journal.state().groups().size()).isEqualTo(groups);
            if (!replay) {
                Asking.untilAnswered(() -> journal,
                        Proposal.of(new Command.DeleteGroup(new GroupName("g1"), OptionalLong.empty(), false)));
                assertThat(journal.state().groups().size()).isEqualTo(groups - 1);
            }
        }

        private static void fail(Throwable error) {
            error.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }
}
