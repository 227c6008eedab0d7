package io.fci.cli.option;

import io.fci.v1.HealthCheck;
import io.fci.v1.Ocf;
import io.fci.v1.Process;
import io.fci.v1.Resource;
import io.fci.v1.SystemdUnit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/// What a new instance runs, and how. All of its processes are run in the same way; a file can tell them apart.
public final class ProcessOptions {
    @Option(names = "--process", paramLabel = "'COMMAND'", description = "A command to keep running, split into words as a shell does (but not run by one); may be given again.")
    private List<String> processes = new ArrayList<>();

    @Option(names = "--unit", paramLabel = "UNIT", description = "A service of systemd to keep running, like nginx or nginx.service; may be given again. Of the other options here only --check, --start-timeout and --stop-timeout are for it.")
    private List<String> units = new ArrayList<>();

    @Option(names = "--ocf", paramLabel = "'AGENT NAME=VALUE...'", converter = OcfConverter.class, description = "What an OCF resource agent manages, like 'heartbeat:Dummy state=/run/dummy'; may be given again.")
    private List<Ocf> agents = new ArrayList<>();

    @Option(names = "--skip-validation", description = "With --ocf: the agents' validate-all is not called before a start.")
    private boolean skipValidation;

    @Option(names = "--safe-without-fencing", description = "With --ocf: two nodes cannot write to the storage at once, so a storage agent needs no fencing.")
    private boolean safeWithoutFencing;

    @Option(names = "--check", paramLabel = "CHECK", converter = CheckConverter.class, description = "The processes are online when they pass it, and have failed when they do not any more: tcp:PORT, http:PORT/PATH, https:PORT/PATH, grpc:PORT[/SERVICE] or exec:COMMAND; may be given again.")
    private List<HealthCheck> checks = new ArrayList<>();

    @Option(names = "--notify", description = "The processes say themselves when they are ready, by sd_notify as under systemd with Type=notify.")
    private boolean notify;

    @Option(names = "--watchdog", paramLabel = "TIME", converter = DurationConverter.class, description = "With --notify: they have failed when they do not say WATCHDOG=1 for so long, like 30s.")
    private Duration watchdog;

    @Option(names = "--forking", description = "The processes go to the background, as under systemd with Type=forking.")
    private boolean forking;

    @Option(names = "--pid-file", paramLabel = "FILE", description = "With --forking: where the number of the main process is.")
    private String pidFile = "";

    @Option(names = "--remain-after-exit", description = "The processes do their work and end, and count as online from then on, as under systemd with Type=oneshot and RemainAfterExit=yes.")
    private boolean remain;

    @Option(names = "--stop-command", paramLabel = "'COMMAND'", description = "Ends the processes, or takes back what they did, instead of the signal.")
    private String stopCommand = "";

    @Option(names = "--user", paramLabel = "USER", description = "User the processes run as. Default: root.")
    private String user = "";

    @Option(names = "--env", paramLabel = "KEY=VALUE", description = "Environment of the processes; may be given again.")
    private Map<String, String> environment = new TreeMap<>();

    @Option(names = "--environment-file", paramLabel = "FILE", description = "File of the nodes with more of it, read when they start; -FILE: it may be missing. May be given again.")
    private List<String> environmentFiles = new ArrayList<>();

    @Option(names = "--dir", paramLabel = "DIR", description = "Working directory of the processes.")
    private String directory = "";

    @Option(names = "--stop-signal", paramLabel = "SIGNAL", description = "Signal that asks the processes to end, like SIGQUIT. Default: SIGTERM.")
    private String stopSignal = "";

    @Option(names = "--start-timeout", paramLabel = "TIME", converter = DurationConverter.class, description = "How long a start may take, like 15m. Allow for the crash recovery of a database. Default: 60s.")
    private Duration startTimeout;

    @Option(names = "--stop-timeout", paramLabel = "TIME", converter = DurationConverter.class, description = "How long they may take to end before they are killed, like 5m. Default: 60s.")
    private Duration stopTimeout;

    public boolean isGiven() {
        return !processes.isEmpty() || !units.isEmpty() || !agents.isEmpty() || isExpected() || startTimeout != null;
    }

    private boolean isExpected() {
        return !checks.isEmpty() && agents.isEmpty() || notify || forking || remain;
    }

    /// @throws IllegalArgumentException when one of them needs another one; in one sentence
    public List<Resource> resources(LimitOptions limits) {
        if (processes.isEmpty() && units.isEmpty() && isExpected()) {
            throw new IllegalArgumentException(
                    "nothing is run that could be checked, or say that it is ready; give a command"
                            + " with --process '/usr/bin/program ARGUMENT...'");
        }
        if (watchdog != null && !notify) {
            throw new IllegalArgumentException(
                    "--watchdog is for programs that say that they live; give --notify, too, or a --check instead");
        }
        var managed = Stream.concat(units.stream().map(unit -> resource(Resource.newBuilder().setSystemdUnit(
                SystemdUnit.newBuilder().setUnit(unit)))),
                agents.stream().map(agent -> resource(Resource.newBuilder().setOcf(
                        agent.toBuilder().addAllEnvironmentFiles(environmentFiles)
                                .setSkipValidation(skipValidation).setSafeWithoutFencing(safeWithoutFencing)))));
        return Stream.concat(managed,
                processes.stream().map(process -> resource(ShellWords.split(process), limits))).toList();
    }

    private Resource resource(List<String> command, LimitOptions limits) {
        var process = Process.newBuilder().addAllCommand(command).setUser(user).putAllEnvironment(environment)
                .addAllEnvironmentFiles(environmentFiles).setWorkingDirectory(directory).setStopSignal(stopSignal)
                .setSdNotify(notify).setForking(forking).setPidFile(pidFile)
                .setRemainAfterExit(remain).addAllStopCommand(ShellWords.split(stopCommand));
        if (watchdog != null) {
            process.setWatchdog(protobuf(watchdog));
        }
        limits.addTo(process);
        return resource(Resource.newBuilder().setProcess(process));
    }

    private Resource resource(Resource.Builder resource) {
        resource.addAllChecks(checks);
        if (startTimeout != null) {
            resource.getPolicyBuilder().setStartTimeout(protobuf(startTimeout));
        }
        if (stopTimeout != null) {
            resource.getPolicyBuilder().setStopTimeout(protobuf(stopTimeout));
        }
        return resource.build();
    }

    private static com.google.protobuf.Duration protobuf(Duration time) {
        return com.google.protobuf.Duration.newBuilder().setSeconds(time.toSeconds()).setNanos(time.toNanosPart())
                .build();
    }
}
