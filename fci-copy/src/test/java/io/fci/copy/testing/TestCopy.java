package io.fci.copy.testing;

import static io.fci.copy.testing.Installation.run;
import static io.fci.copy.testing.Installation.words;
import static io.fci.core.state.CopyReport.Phase.EMPTY;
import static io.fci.core.state.CopyReport.Phase.STOPPED;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.CopyCommand;
import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.ToolRun;
import io.fci.copy.wire.CopyWire;
import io.fci.copy.wire.PostgresWire;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.replication.PostgresGoal;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.Replication;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/// One node of a [CopyGroup]: its disk, its loopback address, and the `fci-copy` process that runs there.
public final class TestCopy {
    public static final Replication.Secret SECRET = new Replication.Secret("0123456789abcdef");
    /// In `REDISCLI_AUTH` of every copy. A server without a password ignores it.
    public static final String PASSWORD = "plum-tree-42";
    /// Connections to any loopback address come from the first.
    private static final List<String> PEERS = List.of("127.0.0.1", "127.0.0.11", "127.0.0.12", "127.0.0.13");
    private static final int REPORTED_LINES = 60;
    /// The first may have begun before the call.
    private static final int SETTLING_STEPS = 4;

    public final String name;
    public final String address;
    /// For the configuration and the log.
    public final Path directory;
    /// For the data. Only this is monitored and restored.
    public final Path disk;
    private final Installation installation = Installation.get();
    private final int port;
    private final Function<TestCopy, List<String>> arguments;
    /// Whether its goals say that the group cannot do without it.
    public boolean needed;
    public boolean requiresTestedVersion = true;
    /// For its next goals and checks.
    public PostgresGoal postgres = PostgresGoal.NONE;
    /// The log's record, for its next goals.
    public CopyPosition acknowledged = CopyPosition.UNKNOWN;
    private List<String> prefix = List.of();
    private Optional<Process> process = Optional.empty();
    private Optional<FakeDaemon> daemon = Optional.empty();

    TestCopy(Path parent, int number, int port, Function<TestCopy, List<String>> arguments) throws Exception {
        this.name = "n" + number;
        this.address = "127.0.0." + (10 + number);
        this.directory = parent.resolve(name);
        this.disk = Files.createDirectories(directory.resolve("disk"));
        this.port = port;
        this.arguments = arguments;
        Files.createFile(directory.resolve("log"));
    }

    void runWith(List<String> commandPrefix) {
        prefix = commandPrefix;
    }

    /// Starts `fci-copy`, without a goal.
    public TestCopy start() throws Exception {
        assertThat(process).as("the running process of " + name).isEmpty();
        var socket = directory.resolve("daemon");
        try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            listener.bind(UnixDomainSocketAddress.of(socket)).configureBlocking(false);
            Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-rw-rw-"));
            var started = new ProcessBuilder(words(command(CopyMain.class), arguments.apply(this)))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile())).start();
            process = Optional.of(started);
            daemon = Optional.of(new FakeDaemon(Await.value(name + " connects", () -> {
                assertThat(started.isAlive()).as(name + " runs").isTrue();
                return Optional.ofNullable(listener.accept());
            })));
        } finally {
            Files.deleteIfExists(socket);
        }
        Await.until(name + " reports", () -> !statuses().isEmpty());
        return this;
    }

    /// Runs the check that precedes the creation of a group.
    public ToolRun checkLayout(boolean source) throws IOException, InterruptedException {
        return Installation.attempt(command(CopyCommand.class), "check", source, false, arguments.apply(this));
    }

    private List<String> command(Class<?> main) {
        return words(prefix, Installation.asUser(), "env", "--ignore-environment", "--chdir", directory,
                "PATH=" + System.getenv("PATH"), "LC_ALL=C.UTF-8", "FCI_NODE=" + name, "REDISCLI_AUTH=" + PASSWORD,
                CopyWire.SOCKET_VARIABLE + "=" + directory.resolve("daemon"),
                PostgresWire.GOAL_VARIABLE + "=" + PostgresWire.encode(postgres),
                "LD_PRELOAD=" + installation.library,
                "TEST_ADDRESS=" + address, "TEST_PORT=" + port, "TEST_MONITOR=" + directory.resolve("monitor"),
                installation.java(main));
    }

    /// Shuts the copy down in order.
    public void stop() throws Exception {
        process.orElseThrow().toHandle().destroy();
        assertThat(awaitExit()).as("the failure of " + name).isEmpty();
    }

    /// @return the reason that it has reported
    public String awaitExit() throws Exception {
        var last = await("has stopped", status -> status.phase() == STOPPED);
        crash();
        return last.details().note();
    }

    /// Kills all its processes.
    public void crash() throws IOException, InterruptedException {
        if (process.isPresent()) {
            // First, so that it cannot react to its server's death.
            process.get().destroyForcibly().waitFor();
            CopyMain.killProcessesIn(directory);
            process = Optional.empty();
        }
        if (daemon.isPresent()) {
            daemon.get().close();
        }
    }

    /// Ends a copy whose disk is no longer needed.
    void dispose() throws IOException, InterruptedException {
        if (process.isPresent() && Files.notExists(installation.classArchive)) {
            process.get().getOutputStream().close();
            process.get().waitFor(Await.LIMIT);
        }
        crash();
    }

    /// Copies the disk, which must be at rest.
    public Path snapshot() throws IOException, InterruptedException {
        var image = Files.createTempDirectory(directory, "image");
        run("cp", "-aT", disk, image);
        return image;
    }

    /// Ends the copy, and replaces its disk with a [#snapshot].
    public void restore(Path image) throws IOException, InterruptedException {
        dispose();
        run("rm", "-rf", disk);
        run("cp", "-aT", image, disk);
    }

    /// Holds each process that reaches such a step, until the result is closed.
    public DiskMonitor hold(Predicate<DiskStep> step) throws IOException {
        return monitor(step::test);
    }

    /// Holds every operation on the disk, until the result is closed.
    public DiskMonitor stallVolume() throws IOException {
        return monitor(new DiskMonitor.Observer() {
            @Override
            public boolean holds(DiskStep step) {
                return true;
            }

            @Override
            public boolean holdsProbe() {
                return true;
            }
        });
    }

    DiskMonitor monitor(DiskMonitor.Observer observer) throws IOException {
        return new DiskMonitor(directory.resolve("monitor"), disk, observer);
    }

    public void order(CopyGoal.Task task) throws IOException {
        send(task, false, "", "");
    }

    public void orderAdoption() throws IOException {
        send(new CopyGoal.Seal(), true, "", "");
    }

    /// As after `fci rebuild`.
    public void orderDiscarding(String dataId, CopyGoal.Task task) throws IOException {
        send(task, false, "", dataId);
    }

    /// Also retires a standby's run. The new run proves that the driver has seen the task.
    public void orderAndAwaitReceipt(CopyGoal.Task task) throws Exception {
        var run = status().run();
        send(task, false, run, "");
        await("has a new run", status -> !status.run().equals(run));
    }

    private void send(CopyGoal.Task task, boolean adopt, String retiredRun, String discard) throws IOException {
        daemon.orElseThrow()
                .send(new CopyGoal(task, SECRET, PEERS, adopt, retiredRun, discard, true, needed, postgres,
                        acknowledged, requiresTestedVersion));
    }

    /// Returns when it offers its position, or has found that it has no data.
    public CopyStatus seal() throws Exception {
        order(new CopyGoal.Seal());
        return await("is sealed", status -> status.offer().isPresent() || status.phase() == EMPTY);
    }

    public CopyStatus adopt() throws Exception {
        orderAdoption();
        return await("has adopted its data", status -> status.offer().isPresent());
    }

    /// Since the last start.
    public List<CopyStatus> statuses() {
        return daemon.map(each -> List.copyOf(each.statuses)).orElse(List.of());
    }

    public CopyStatus status() {
        return statuses().getLast();
    }

    public String dataId() {
        return status().dataId();
    }

    /// The first status, from the present one on, that meets the condition.
    public CopyStatus await(String what, Predicate<CopyStatus> condition) throws Exception {
        int from = statuses().size() - 1;
        return Await.value(name + " " + what, () -> {
            boolean connected = daemon.orElseThrow().isConnected();
            var found = statuses().stream().skip(from).filter(condition).findFirst();
            assertThat(connected || found.isPresent())
                    .withFailMessage("%s exited before it %s: %s", name, what, status().details().note()).isTrue();
            return found;
        });
    }

    public void awaitIdOtherThan(String oldId) throws Exception {
        await("has a new ID", status -> !status.dataId().isEmpty() && !status.dataId().equals(oldId));
    }

    /// Lets the driver take several steps, before a test asserts that it has not done something.
    public CopyStatus settle() throws Exception {
        int count = statuses().size() + SETTLING_STEPS;
        await("takes further steps", _ -> statuses().size() >= count);
        return status();
    }

    /// The output of `fci-copy` and of its server.
    public String log() throws IOException {
        return DurableFile.read(directory.resolve("log"));
    }

    String report() throws IOException {
        var lines = log().lines().toList();
        return name + ": " + (statuses().isEmpty() ? "no status" : status()) + "\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - REPORTED_LINES), lines.size()));
    }

    @Override
    public String toString() {
        return name;
    }
}
