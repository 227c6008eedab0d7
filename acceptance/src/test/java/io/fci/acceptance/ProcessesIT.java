package io.fci.acceptance;

import static io.fci.acceptance.Eventually.eventually;
import static io.fci.acceptance.Eventually.eventuallyContains;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;

/// Processes that are started and supervised as a service manager does it, on real nodes.
@Tag("thorough")
@TestInstance(Lifecycle.PER_CLASS)
class ProcessesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @AutoClose
    private final Lab lab = Lab.up(Plan.PATIENT);

    @Test
    void aProgramIsAskedInFourWaysWhetherItServes() {
        var java = ProcessHandle.current().info().command().orElseThrow();
        lab.fci("create", "asked", "--ip", lab.plan.host(50) + "/24", "--process", java + " -cp '"
                + Lab.program("../lib/*") + "' " + lab.bring("GrpcEcho.java") + " server 9000", "--check", "tcp:9000",
                "--check", "grpc:9000", "--check", "exec:/bin/true").orFail();
        lab.fci("create", "web", "--ip", lab.plan.host(51) + "/24", "--process", Tool.python() + " -m http.server 8080",
                "--check", "http:8080/").orFail();
        assertThat(note("asked")).contains("port 9000 of " + lab.plan.host(50) + " accepts connections", "SERVING",
                "/bin/true exits with 0");
        assertThat(note("web")).contains("200");
        hang(main("web"));
        assertThat(again("web", 1)).contains("no answer within 3 s");
        lab.fci("delete", "asked", "--force").orFail();
        lab.fci("delete", "web", "--force").orFail();
    }

    @Test
    void aProgramIsOnlineWhenItSaysSoAndIsRestartedWhenItSaysNoMore() {
        var gate = lab.file("gate");
        lab.fci("create", "steward", "--process", Tool.python() + " " + lab.bring("steward.py") + " " + gate,
                "--notify",
                "--watchdog", "2s", "--user", "nobody", "--stop-timeout", "1s", "--no-wait").orFail();
        eventuallyContains("it is shown what it says", LIMIT, () -> note("steward"), "waits for " + gate);
        assertThat(lab.group("steward").online()).isFalse();
        TextFiles.write(gate, "");
        lab.online("steward");
        assertThat(note("steward")).contains("it reports 'serves as 65534'");
        hang(main("steward"));
        assertThat(again("steward", 1)).contains("it has sent no keepalive for 2 s");
        lab.fci("delete", "steward", "--force").orFail();
    }

    /// nginx replaces itself by another release in this way.
    @Test
    void aProgramInTheBackgroundHandsOverToItsSuccessor() {
        var configuration = lab.file("nginx.conf");
        var pidFile = lab.file("nginx.pid");
        TextFiles.write(configuration, """
                pid %s;
                events {}
                http {
                    access_log off;
                    server { listen 8080; location / { return 200 "served"; } }
                }
                """.formatted(pidFile));
        var address = lab.plan.host(52);
        lab.fci("create", "front", "--ip", address + "/24", "--process", "/usr/sbin/nginx -c " + configuration,
                "--forking", "--pid-file", pidFile.toString(), "--check", "http:8080/").orFail();
        var first = read(pidFile);
        assertThat(note("front")).contains("its main process is " + first);
        var node = lab.group("front").owner();
        lab.onNode(node, "kill", "-USR2", first).orFail();
        var second = eventually("there is a successor", LIMIT, () -> read(pidFile),
                now -> !now.isEmpty() && !now.equals(first));
        lab.onNode(node, "kill", "-QUIT", first).orFail();
        eventuallyContains("the successor is the main process", LIMIT, () -> note("front"),
                "its main process is " + second);
        assertThat(lab.onClient("curl", "-s", "http://" + address + ":8080").orFail().out()).isEqualTo("served");
        assertThat(lab.history("front")).doesNotContain("restarts on");
        lab.onNode(node, "kill", "-KILL", second).orFail();
        assertThat(again("front", 1)).contains("its main process has ended");
        lab.fci("delete", "front", "--force").orFail();
    }

    @Test
    void aProgramFindsWhatItIsGiven() {
        // A longer value would be masked in the output.
        var environment = lab.write("environment", "# of this node\nCOLOR='a red'\n");
        lab.fci("create", "given", "--process",
                "/bin/sh -c 'ulimit -n; ulimit -Hn; ulimit -c; nice; echo $COLOR; exec sleep 1000'", "--limit",
                "nofile=1000:2000", "--limit", "core=0", "--nice", "5", "--environment-file", environment.toString(),
                "--environment-file", "-/nowhere").orFail();
        eventually("it says what it has", LIMIT, () -> lab.fci("logs", "given", "-o", "name").orFail().out(),
                said -> said.equals("1000\n2000\n0\n5\na red\n"));
        lab.fci("delete", "given", "--force").orFail();
    }

    @Test
    void anOcfAgentStartsLooksAndStops() throws IOException {
        // Made at the start of a machine, for what agents remember.
        Files.createDirectories(Path.of("/run/resource-agents"));
        var state = lab.file("state");
        lab.fci("create", "dummy", "--ocf", "heartbeat:Dummy state=" + state, "--ocf",
                "heartbeat:Delay startdelay=1 stopdelay=1 mondelay=0").orFail();
        assertThat(state).exists();
        assertThat(note("dummy")).contains("heartbeat:Dummy monitor exits with 0");
        var first = lab.group("dummy").owner();
        lab.fci("move", "dummy").orFail();
        assertThat(lab.online("dummy").owner()).isNotEqualTo(first);
        assertThat(state).exists();
        Unchecked.run(() -> Files.delete(state));
        assertThat(again("dummy", 1))
                .contains("heartbeat:Dummy monitor exits with 7 (not running): No process state file found");
        assertThat(state).exists();
        lab.fci("delete", "dummy", "--force").orFail();
        assertThat(state).doesNotExist();
    }

    @Test
    void everyOcfAgentSaysWhatItIs() {
        assertThat(lab.fci("resource", "types").orFail().out()).containsPattern("heartbeat:Dummy +all nodes +-");
        var agents = lab.fci("resource", "types", "-o", "name").orFail().out().lines()
                .filter(name -> name.contains(":")).toList();
        assertThat(agents).hasSizeGreaterThan(100);
        for (var agent : agents) {
            var said = lab.look("resource types " + agent).orFail().json();
            assertThat(said.get("description").getAsString()).as(agent).isNotEmpty();
            assertThat(said.get("actions").toString()).as(agent).contains("monitor");
        }
        var directory = Path.of("/usr/lib/ocf/resource.d/heartbeat");
        hide("n2", directory);
        assertThat(lab.fci("resource", "types").orFail().out()).containsPattern("heartbeat:Dummy +n1,n3 +n2");
        lab.onNode("n2", "umount", directory.toString()).orFail();
    }

    @Test
    void whatAnOcfAgentLeavesRunningIsItsResource() {
        var pidFile = lab.file("anything.pid");
        lab.fci("create", "anything", "--ocf", "heartbeat:anything binfile=/bin/sleep cmdline_options=1000 pidfile="
                + pidFile).orFail();
        var pid = read(pidFile);
        assertThat(Places.ofGroup(lab.group("anything").owner(), "anything")).isNotEmpty();
        lab.onNode(lab.group("anything").owner(), "kill", "-KILL", pid).orFail();
        assertThat(again("anything", 1)).contains("heartbeat:anything monitor exits with 1 (error)");
        assertThat(read(pidFile)).isNotEqualTo(pid);
        lab.fci("delete", "anything", "--force").orFail();
    }

    @Test
    void whyAnOcfAgentDoesNotStartIsTold() {
        lab.fci("create", "wrong", "--ocf", "heartbeat:Delay startdelay=soon", "--no-wait").orFail();
        eventuallyContains("it is not started", LIMIT, () -> lab.history("wrong"),
                "heartbeat:Delay validate-all exits with 2 (a parameter is not valid on this node): "
                        + "Some of the instance parameters are invalid");
        lab.fci("delete", "wrong", "--force").orFail();
        lab.fci("create", "late", "--ocf", "heartbeat:Delay startdelay=soon", "--skip-validation", "--no-wait")
                .orFail();
        eventuallyContains("its reason is told", LIMIT, () -> lab.history("late"),
                "heartbeat:Delay start exits with 2 (a parameter is not valid on this node): "
                        + "Some of the instance parameters are invalid");
        lab.fci("delete", "late", "--force").orFail();
        lab.fci("create", "none", "--ocf", "heartbeat:nothing", "--no-wait").orFail();
        eventuallyContains("it is said what is missing", LIMIT, () -> note("none"),
                "has no program /usr/lib/ocf/resource.d/heartbeat/nothing");
        lab.fci("delete", "none", "--force").orFail();
    }

    @Test
    void aFileSystemIsMountedWhereItsGroupIsAndNowhereElse() throws IOException {
        var disk = lab.file("disk");
        var directory = lab.file("mounted here");
        Shell.run(LIMIT, "truncate", "-s", "32M", disk.toString()).orFail();
        Shell.run(LIMIT, "mkfs.ext4", "-q", disk.toString()).orFail();
        var device = Shell.run(LIMIT, "losetup", "--find", "--show", disk.toString()).orFail().out().strip();
        // In a place that a node may not have.
        var devices = Path.of("/dev/shm", "fci-" + ProcessHandle.current().pid());
        var link = devices.resolve("orders");
        try {
            Files.createDirectory(devices);
            Files.createSymbolicLink(link, Path.of(device));
            var file = lab.write("orders.yaml", orders(link, directory, false));
            assertThat(lab.fci("create", "-f", file.toString()).err())
                    .contains("two nodes could write to file system 'disk'");
            TextFiles.write(file, orders(link, directory, true));
            lab.fci("create", "-f", file.toString()).orFail();
            var first = lab.group("orders").owner();
            // With the group's own command, it would be a stray.
            lab.onNode(first, "/bin/sh", "-c", "cd '" + directory + "'; sleep 2000 > /dev/null 2>&1 &").orFail();
            lab.fci("move", "orders").orFail();
            var second = lab.online("orders").owner();
            assertThat(lab.onNode(second, "cat", directory + "/owners").orFail().out())
                    .isEqualTo(first + "\n" + second + "\n");
            assertThat(lab.onNode(first, "cat", "/proc/self/mountinfo").orFail().out()).doesNotContain(device);
            lab.onNode(second, "umount", "--lazy", directory.toString()).orFail();
            assertThat(again("orders", 1)).contains("is not mounted at " + directory);
            hide(first, devices);
            eventuallyContains("it is said who has no device", LIMIT, () -> lab.fci("explain", "orders").orFail().out(),
                    "has no device " + link);
            assertThat(lab.fci("move", "orders", first).err()).contains("it has no device " + link);
            lab.onNode(first, "umount", devices.toString()).orFail();
            lab.fci("delete", "orders", "--force").orFail();
            assertThat(lab.onNode(second, "cat", "/proc/self/mountinfo").orFail().out()).doesNotContain(device);
        } finally {
            Shell.run(LIMIT, "losetup", "--detach", device).orFail();
            Files.deleteIfExists(link);
            Files.deleteIfExists(devices);
        }
    }

    private static String orders(Path device, Path directory, boolean safe) {
        return """
                name: orders
                spec:
                  resources:
                    - id: disk
                      file_system: {device: %s, directory: %s, type: ext4, safe_without_fencing: %s}
                    - id: web
                      depends_on: [{any_of: [disk]}]
                      process:
                        command: [/bin/sh, -c, 'echo $FCI_NODE >> owners; exec sleep 1000']
                        working_directory: %s
                """.formatted(device, directory, safe, directory);
    }

    @Test
    void aNodeThatIsUpAndDoesNotSayWhatItLacksHoldsUpNoCreation() {
        // Whichever node is asked gets no answer from itself.
        lab.plan.nodes().forEach(node -> lab.onNode(node, "nft",
                "table inet silent { chain in { type filter hook input priority 0; iif lo tcp dport 7400 drop; }; }")
                .orFail());
        try {
            lab.fci("create", "unasked", "--process", "/bin/sleep 1000").orFail();
            assertThat(lab.group("unasked").online()).isTrue();
        } finally {
            lab.plan.nodes().forEach(node -> lab.onNode(node, "nft", "delete table inet silent").orFail());
        }
        lab.fci("delete", "unasked", "--force").orFail();
    }

    @Test
    void whatNoNodeHasIsNamed() {
        lab.fci("create", "poor", "--process", "/bin/sleep 1000", "--environment-file", "/nowhere", "--no-wait")
                .orFail();
        eventuallyContains("it is said what is missing", LIMIT, () -> note("poor"), "has no environment file /nowhere");
        lab.fci("delete", "poor", "--force").orFail();
        lab.fci("create", "large", "--process", "/bin/sleep 1000", "--memory-max", "64M", "--no-wait").orFail();
        eventually("it is limited, or it is said why not", LIMIT, () -> note("large"),
                said -> lab.group("large").online() || said.contains("cannot enforce memory_max"));
        lab.fci("delete", "large", "--force").orFail();
    }

    /// Whoever lacks the program is no standby until it is there.
    @Test
    void aGroupGoesWhereItsProgramIs() throws IOException {
        var tools = Files.createDirectories(lab.file("tools"));
        var program = tools.resolve("tool");
        TextFiles.write(program, "#!/bin/sh\nexec sleep 1000\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        lab.fci("create", "tool", "--process", program.toString()).orFail();
        var owner = lab.group("tool").owner();
        var others = Stream.of("n1", "n2", "n3").filter(node -> !node.equals(owner)).toList();
        var lacking = " has no program " + program;
        others.forEach(node -> hide(node, tools));
        eventually("it has no standby", LIMIT, () -> note("tool"), said -> said.contains("no other node may run it: "
                + others.getFirst() + lacking + "; " + others.getLast() + lacking));
        assertThat(lab.fci("move", "tool", others.getFirst()).err()).contains("it" + lacking);
        lab.fci("offline", "tool").orFail();
        hide(owner, tools);
        eventuallyContains("nobody has it", LIMIT, () -> note("tool"), owner + " could not start tool");
        lab.fci("online", "tool", "--no-wait").orFail();
        assertThat(note("tool")).contains("tool is blocked", owner + lacking);
        lab.onNode(others.getLast(), "umount", tools.toString()).orFail();
        assertThat(lab.online("tool").owner()).isEqualTo(others.getLast());
        lab.fci("delete", "tool", "--force").orFail();
        lab.onNode(others.getFirst(), "umount", tools.toString()).orFail();
        lab.onNode(owner, "umount", tools.toString()).orFail();
    }

    @Test
    void aNewGroupBeginsNothingWhereItsPortIsTaken() {
        var strangers = Map.of("n1", stranger("n1", "0.0.0.0"), "n2", stranger("n2", "127.0.0.1"));
        var address = lab.plan.host(53);
        lab.fci("create", "port", "--ip", address + "/24", "--preferred", "n1,n2", "--process",
                Tool.python() + " -m http.server 8090 --bind " + address, "--check", "tcp:8090").orFail();
        assertThat(lab.group("port").owner()).isEqualTo("n2");
        assertThat(lab.history("port")).doesNotContain("starts on n1");
        assertThat(lab.fci("move", "port", "n1").err()).contains("it has port 8090 taken by another program");

        strangers.forEach((node, pid) -> lab.onNode(node, "kill", pid).orFail());
        eventually("the port is free", LIMIT, () -> note("port"), said -> !said.contains("taken"));
        lab.fci("move", "port", "n1").orFail();
        lab.fci("move", "port", "n2").orFail();
        assertThat(lab.history("port")).containsOnlyOnce("taken by another program");
        lab.fci("delete", "port", "--force").orFail();
    }

    /// The number of a process that is no group's and listens on port 8090.
    private String stranger(String node, String address) {
        var pid = lab.onNode(node, "/bin/sh", "-c", Tool.python() + " -m http.server 8090 --bind " + address
                + " > /dev/null 2>&1 & echo $!").orFail().out().strip();
        eventuallyContains("it listens", LIMIT, () -> lab.onNode(node, "ss", "-ltn").out(), ":8090");
        return pid;
    }

    /// As on a file server that is gone, whoever looks there stands still.
    @Test
    void storageThatDoesNotAnswerHoldsUpNobodyElse() throws IOException {
        var storage = Files.createDirectories(lab.file("storage"));
        var program = storage.resolve("tool");
        TextFiles.write(program, "#!/bin/sh\nexec sleep 1000\n");
        assertThat(program.toFile().setExecutable(true)).isTrue();
        var server = lab.onNode("n1", "/bin/sh", "-c", Tool.python() + " '" + lab.bring("silent.py") + "' '" + storage
                + "' > /dev/null 2>&1 & echo $!").orFail().out().strip();
        eventually("it is mounted", LIMIT, () -> lab.onNode("n1", "cat", "/proc/self/mountinfo").orFail().out(),
                mounts -> mounts.contains(storage.toString()));
        lab.fci("create", "stuck", "--possible", "n1", "--process", program.toString(), "--no-wait").orFail();
        lab.fci("create", "free", "--possible", "n1", "--process", "/bin/sleep 1000").orFail();
        eventuallyContains("it is said what does not answer", LIMIT, () -> note("stuck"),
                "timed out checking for " + program);
        lab.fci("delete", "free", "--force").orFail();
        lab.onNode("n1", "kill", server).orFail();
        // The guard's lookups hold the mount until the kernel has seen the server exit.
        lab.onNode("n1", "umount", "--lazy", storage.toString()).orFail();
        lab.online("stuck");
        lab.fci("delete", "stuck", "--force").orFail();
    }

    /// What is there is not there for this node.
    private void hide(String node, Path directory) {
        lab.onNode(node, "mount", "-t", "tmpfs", "nothing", directory.toString()).orFail();
    }

    /// What people read.
    private String note(String group) {
        return lab.fci("status", group).orFail().out();
    }

    private long main(String group) {
        return Places.ofGroup(lab.online(group).owner(), group).getFirst();
    }

    /// It is there, and does nothing any more.
    private static void hang(long pid) {
        Shell.run(LIMIT, "kill", "-STOP", "" + pid).orFail();
    }

    /// Its history, once it is online again after so many restarts.
    private String again(String group, int restarts) {
        eventually(group + " is restarted", Duration.ofMinutes(2), () -> lab.history(group),
                told -> told.split("restarts on").length == restarts + 1 && lab.group(group).online());
        return lab.history(group);
    }

    /// Empty while there is nothing.
    private static String read(Path file) {
        return Files.exists(file) ? TextFiles.read(file).strip() : "";
    }
}
