package io.fci.core.state;

import io.fci.core.state.ResourceKind.Process;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Whatever a resource agent of the Open Cluster Framework manages. The agent is a program that does its work and ends: it starts, looks and
/// stops, by its first argument, and finds its parameters in its environment.
///
/// @param agent provider and type, "heartbeat:pgsql"
/// @param environmentFiles of the node, with more parameters: secrets need not be in the log
/// @param monitorMillis how long it may take to look
/// @param deepMonitors looks at more than whether it runs
/// @param validates it is asked before each start whether its parameters are right
/// @param safeWithoutFencing the administrator declares that two nodes cannot write to its storage at once
public record OcfAgent(String agent, SortedMap<String, String> parameters, List<String> environmentFiles,
        long monitorMillis, List<DeepMonitor> deepMonitors, boolean validates,
        boolean safeWithoutFencing) implements ResourceKind.Program {
    /// What agents advise is less for most of them.
    public static final long MONITOR_MILLIS = 30_000;

    /// Agents find it in OCF_ROOT.
    public static final String ROOT = "/usr/lib/ocf";

    /// The variable in which each action finds its own timeout, in milliseconds.
    public static final String TIMEOUT = "OCF_RESKEY_CRM_meta_timeout";

    private static final String PARAMETER = "OCF_RESKEY_";
    private static final String REASON = "ocf-exit-reason:";
    private static final String MONITOR = "monitor";
    private static final String VALIDATE = "validate-all";
    private static final int UNIMPLEMENTED = 3;
    private static final String ENV = "/usr/bin/env";
    private static final String LEVEL = "OCF_CHECK_LEVEL=";
    /// It serves, and something about it is not as it should be.
    private static final int DEGRADED = 190;

    /// @param depth what the agent finds as its check level
    public record DeepMonitor(int depth, long intervalMillis) {}

    public OcfAgent {
        if (agent.indexOf(':') < 1) {
            throw new IllegalArgumentException("'" + agent + "' names no provider of an OCF agent");
        }
        parameters = Sorted.copyOf(parameters);
        environmentFiles = List.copyOf(environmentFiles);
        deepMonitors = List.copyOf(deepMonitors);
    }

    public OcfAgent(String agent, SortedMap<String, String> parameters, List<String> environmentFiles,
            long monitorMillis, List<DeepMonitor> deepMonitors, boolean validates) {
        this(agent, parameters, environmentFiles, monitorMillis, deepMonitors, validates, false);
    }

    @Override
    public Process process() {
        return new Process(command("start"), environment(), Optional.empty(), Optional.empty(), Process.SIGTERM,
                command("stop"), new Readiness.Completed(), new Provision(environmentFiles, Sorted.empty(),
                        OptionalInt.empty(), OptionalLong.empty(), OptionalInt.empty()));
    }

    /// At level 10 agents look at their machine, too, and not only at whether their parameters fit each other.
    @Override
    public Optional<Trial> trial() {
        return validates
                ? Optional.of(new Trial(command(VALIDATE),
                        Sorted.with(Sorted.<String, String>empty(), "OCF_CHECK_LEVEL", "10")))
                : Optional.empty();
    }

    private List<String> command(String action) {
        return List.of(ROOT + "/resource.d/" + agent.replace(':', '/'), action);
    }

    private SortedMap<String, String> environment() {
        int colon = agent.indexOf(':');
        var environment = new TreeMap<String, String>();
        environment.put("OCF_ROOT", ROOT);
        environment.put("OCF_RA_VERSION_MAJOR", "1");
        environment.put("OCF_RA_VERSION_MINOR", "1");
        environment.put("OCF_RESOURCE_PROVIDER", agent.substring(0, colon));
        environment.put("OCF_RESOURCE_TYPE", agent.substring(colon + 1));
        environment.put("OCF_CHECK_LEVEL", "0");
        environment.put("HA_RSCTMP", "/run/resource-agents");
        environment.put("LC_ALL", "C");
        parameters.forEach((name, value) -> environment.put(PARAMETER + name, value));
        return environment;
    }

    /// The timeout is that of `validate-all` and `start`; it is replaced when `monitor` or `stop` is run. No action
    /// misreads an interval above 0.
    @Override
    public SortedMap<String, String> told(String group, String resource, ResourcePolicy policy) {
        var told = new TreeMap<String, String>();
        told.put("OCF_RESOURCE_INSTANCE", group + "_" + resource);
        told.put(PARAMETER + "CRM_meta_interval", Long.toString(policy.checkIntervalMillis()));
        told.put(TIMEOUT, Long.toString(policy.startTimeoutMillis()));
        return told;
    }

    @Override
    public List<HealthCheck> ownChecks(ResourcePolicy policy) {
        return Stream.concat(Stream.of(monitor(command(MONITOR), policy.checkIntervalMillis())),
                deepMonitors.stream().map(deep -> monitor(Stream.concat(Stream.of(ENV, LEVEL + deep.depth()),
                        command(MONITOR).stream()).toList(), deep.intervalMillis())))
                .toList();
    }

    private HealthCheck monitor(List<String> command, long intervalMillis) {
        return new HealthCheck(new HealthCheck.Exec(command), intervalMillis, monitorMillis, 1, 0);
    }

    @Override
    public Optional<String> mounts() {
        return agent.equals("heartbeat:Filesystem")
                ? Optional.ofNullable(parameters.get("directory"))
                : Optional.empty();
    }

    /// Most of them manage what clients do not know of, like a file system.
    @Override
    public boolean serves() {
        return false;
    }

    @Override
    public String called(List<String> command) {
        if (!isOwn(command)) {
            return command.getFirst();
        }
        return agent + " " + command.getLast() + (command.getFirst().equals(ENV)
                ? " at depth " + command.get(1).substring(LEVEL.length())
                : "");
    }

    @Override
    public Exit exit(List<String> command, int status) {
        if (!isOwn(command)) {
            return ResourceKind.Program.super.exit(command, status);
        }
        var meaning = switch (status) {
            case 1 -> " (error)";
            case 2 -> " (a parameter is not valid on this node)";
            case UNIMPLEMENTED -> " (it cannot do that)";
            case 4 -> " (not permitted)";
            case 5 -> " (something that it needs is not installed)";
            case 6 -> " (not configured)";
            case 7 -> " (not running)";
            case 8 -> " (running as the promoted one)";
            case 9 -> " (failed as the promoted one)";
            case DEGRADED, DEGRADED + 1 -> " (running, but degraded)";
            default -> "";
        };
        return new Exit(status == 0 || status == DEGRADED && command.getLast().equals(MONITOR)
                || status == UNIMPLEMENTED && command.getLast().equals(VALIDATE),
                called(command) + " exits with " + status + meaning);
    }

    private boolean isOwn(List<String> command) {
        return command.size() > 1 && command.get(command.size() - 2).equals(command(MONITOR).getFirst());
    }

    /// What agents print for people, among all that they print for logs; empty: there is none.
    public static Optional<String> reason(Stream<String> lines) {
        return lines.filter(line -> line.startsWith(REASON)).map(line -> line.substring(REASON.length()).strip())
                .filter(line -> !line.isEmpty()).reduce((_, last) -> last);
    }

    @Override
    public String type() {
        return "ocf";
    }
}
