package io.fci.guard.testbed;

import static io.fci.testing.TestTimeouts.scaled;

import io.fci.guard.protocol.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// One launcher with its guard, in a network namespace or not.
public final class GuardNode implements AutoCloseable {
    /// Of proc_pid_stat(5), counted from the field behind the command's name.
    private static final int STATE = 0;
    private static final int MEMORY = 20;
    private static final int PATIENT_LEASE_MILLIS = 700;
    private static final int PATIENT_REACTION_MILLIS = 1_500;

    private final Path home;
    private final Process launcher;

    private GuardNode(Path home, Process launcher) {
        this.home = home;
        this.launcher = launcher;
    }

    /// The times of `-Dguard.profile` as they are, if that is given; otherwise those of the profile `usual`, with patience.
    public static Profile times(String usual) {
        var given = System.getProperty("guard.profile");
        return given == null
                ? patient(Profile.ofWord(usual).orElseThrow())
                : Profile.ofWord(given).orElseThrow();
    }

    /// A machine that others use too may stand still for half a second at any moment. A lease of 300 ms ends by that, and a
    /// guard that has 100 ms to end its groups, and is about to, fences its node. Both are right, and not what is tested.
    public static Profile patient(Profile profile) {
        return new Profile(profile.name(), profile.renewMillis(),
                Math.max(PATIENT_LEASE_MILLIS, profile.leaseMillis()),
                Math.max(PATIENT_REACTION_MILLIS, profile.reactionMillis()));
    }

    public static GuardNode start(Path home, Optional<String> namespace, UUID cluster, String clusterName, String node,
            String leaseAddress, String peers, Optional<Path> clusterKey, Profile profile, boolean demo)
            throws IOException {
        return start(home, namespace.map(name -> List.of("nsenter", "--net=/run/netns/" + name, "--"))
                .orElse(List.of()), cluster, clusterName, node, leaseAddress, peers, clusterKey, profile, demo);
    }

    /// @param by a command that becomes the one behind it
    public static GuardNode start(Path home, List<String> by, UUID cluster, String clusterName, String node,
            String leaseAddress, String peers, Optional<Path> clusterKey, Profile profile, boolean demo)
            throws IOException {
        return start(home, by,
                """
                        cluster.id=%s
                        cluster.name=%s
                        node=%s
                        lease.address=%s
                        peers=%s
                        cluster.key=%s
                        profile=%s
                        lease.renew_ms=%d
                        lease.lease_ms=%d
                        lease.reaction_ms=%d
                        self_fence=kill
                        run=%s
                        data=%s
                        demo_loopback=%s
                        """.formatted(cluster, clusterName, node, leaseAddress, peers,
                        clusterKey.map(Path::toString).orElse(""), profile.name(), profile.renewMillis(),
                        profile.leaseMillis(), profile.reactionMillis(), home.resolve("run"),
                        home.resolve("data"), demo));
    }

    /// @param text the guard's settings, whose run directory must be `run` in `home`
    public static GuardNode start(Path home, List<String> by, String text) throws IOException {
        Files.createDirectories(home);
        var settings = Files.writeString(home.resolve("guard.properties"), text);
        var command = new ArrayList<>(by);
        command.addAll(List.of(Path.of("src/main/dist/fci-launcher").toAbsolutePath().toString(), "--settings",
                settings.toString(), ProcessHandle.current().info().command().orElseThrow(), "-Xms64m", "-Xmx64m",
                "-Xmn58m", "-XX:MaxTenuringThreshold=4",
                "-XX:+AlwaysPreTouch",
                "-XX:SurvivorRatio=30",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto", "--enable-native-access=ALL-UNNAMED"));
        // For measuring: -Dguard.options="-Xlog:gc"
        command.addAll(
                Shell.words(System.getProperty("guard.options", "")).stream().filter(o -> !o.isEmpty()).toList());
        command.addAll(List.of("-cp", Path.of("target/classes").toAbsolutePath().toString(), "io.fci.guard.Guard"));
        return new GuardNode(home, new ProcessBuilder(command).inheritIO().start());
    }

    public Path home() {
        return home;
    }

    public TestDaemon connect() throws Exception {
        return TestDaemon.connect(home.resolve("run/guard.sock"));
    }

    public long guardPid() throws IOException {
        return Long.parseLong(Files.readString(home.resolve("run/guard.pid")).strip());
    }

    public long launcherPid() {
        return launcher.pid();
    }

    /// A guard that is dying may still take a connection: who wants the next one waits for it here.
    public void awaitAnotherGuard(long old) throws Exception {
        Deadline.until("another guard after " + old, 10_000, () -> {
            var pid = Files.readString(home.resolve("run/guard.pid")).strip();
            return !pid.isEmpty() && !pid.equals(Long.toString(old));
        });
    }

    public String output(String group, String resource) throws IOException {
        var file = home.resolve("data/output").resolve(group).resolve(resource + ".log");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    @Override
    public void close() throws IOException {
        launcher.destroy();
        try {
            if (!launcher.waitFor(scaled(20), TimeUnit.SECONDS)) {
                launcher.destroyForcibly();
                throw new AssertionError("the launcher did not end within 20 s of TERM");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Whether the process is in a cgroup of `group`. Until then it is the starter, which nothing needs to end: it finds its
    /// place gone and ends by itself, a moment after everything else.
    public static boolean joined(long pid, String group) throws IOException {
        return Files.readString(Path.of("/proc/" + pid + "/cgroup")).contains("/" + group + ".");
    }

    /// Whether the process has become `program`. Without cgroups it is found by what its starter wrote down before that;
    /// whoever ends everything earlier misses it.
    public static boolean became(long pid, String program) throws IOException {
        return Files.readString(Path.of("/proc/" + pid + "/comm")).strip().equals(program);
    }

    /// Whether the process runs: it is there, no zombie, and has memory. One that is ending has left its cgroup, and has
    /// neither memory nor files any more, a moment before it is a zombie.
    public static boolean runs(long pid) throws IOException {
        try {
            var stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
            return !fields[STATE].equals("Z") && !fields[MEMORY].equals("0");
        } catch (IOException e) {
            return false;
        }
    }
}
