package io.fci.validate;

import io.fci.cluster.fencing.DeviceQuery;
import io.fci.config.MemberDirectory;
import io.fci.config.MemberEntry;
import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.consensus.ratis.settings.Timing;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckId;
import io.fci.core.validate.CheckResult;
import io.fci.core.validate.LeaseChecks;
import io.fci.core.validate.MachineChecks;
import io.fci.core.validate.NodeReport;
import io.fci.core.validate.PathChecks;
import io.fci.core.validate.SettingsChecks;
import io.fci.core.validate.StallCheck;
import io.fci.core.validate.TimingBudget;
import io.fci.dns.server.ZoneQuery;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Steering;
import io.fci.time.Clock;
import io.fci.transport.PeerNetwork;
import io.fci.transport.tls.Credentials;
import io.fci.transport.tls.FirstExpiry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs this node's part of a validation: its own machine, and the paths to its peers. Thread-safe.
public final class LocalValidation {
    static final Duration TIMEOUT = Duration.ofSeconds(19);

    private static final Logger LOG = LoggerFactory.getLogger(LocalValidation.class);
    private static final int MAX_RUNS = 4;
    private static final String SECOND_PATH = " (second path)";
    private static final Set<CheckId> SECOND_PATH_CHECKS = Set.of(CheckId.API_PORT, CheckId.RAFT_PORT, CheckId.LATENCY,
            CheckId.MTU);

    private final NodeConfig config;
    private final Optional<Credentials> credentials;
    private final MemberDirectory directory;
    private final Journal journal;
    private final GuardStatistics guard;
    private final Clock clock;
    private final MachineChecks machine;
    private final PathProbe paths;
    private final DiskLatency disk;
    private final FencingProbe fencing;
    private final Semaphore runs = new Semaphore(MAX_RUNS);

    /// One measurement, which decides `checks` for `subject`.
    private record Task(Set<CheckId> checks, Object subject, Callable<List<CheckResult>> work) {}

    public LocalValidation(NodeConfig config, PeerNetwork network, Journal journal, GuardStatistics guard,
            DeviceQuery devices, Clock clock) {
        this.config = config;
        this.directory = network.directory();
        this.credentials = network.credentials();
        this.journal = journal;
        this.guard = guard;
        this.clock = clock;
        this.machine = new MachineChecks(config.node());
        this.paths = new PathProbe(config.peerId().toString(), credentials, clock);
        this.disk = new DiskLatency(config.data(), clock);
        this.fencing = new FencingProbe(config.node(), journal, devices, clock);
    }

    NodeReport run(Set<CheckId> selected) throws InterruptedException {
        if (!runs.tryAcquire()) {
            return new NodeReport.Unreachable("it is running " + MAX_RUNS + " validations already; retry later");
        }
        try (var threads = new ConcurrentMeasurements()) {
            long end = clock.monotonicNanos() + TIMEOUT.toNanos();
            var tasks = tasks(selected).stream().filter(task -> !Collections.disjoint(task.checks(), selected))
                    .toList();
            var running = tasks.stream().map(task -> threads.fork(task.work())).toList();
            var results = new ArrayList<CheckResult>();
            for (int i = 0; i < tasks.size(); i++) {
                results.addAll(await(tasks.get(i), running.get(i), end));
            }
            results.removeIf(result -> !selected.contains(result.check()));
            return new NodeReport.Measured(results, settings());
        } finally {
            runs.release();
        }
    }

    private List<CheckResult> await(Task task, Future<List<CheckResult>> running, long end)
            throws InterruptedException {
        String error;
        try {
            return running.get(end - clock.monotonicNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            error = "the measurement did not finish within " + TIMEOUT.toSeconds() + " s";
        } catch (ExecutionException e) {
            LOG.error("Measurement failed with an internal error: checks={}", task.checks(), e);
            error = "the measurement failed with an internal error";
        }
        var results = new ArrayList<CheckResult>();
        for (var check : task.checks()) {
            results.add(check.failure(task.subject(), error, "Read the log of " + config.node() + "."));
        }
        return results;
    }

    private List<Task> tasks(Set<CheckId> selected) {
        var self = config.node();
        var timing = timing();
        var voters = directory.voters();
        var otherVoters = voters.stream().filter(node -> !node.equals(self)).toList();
        var tasks = new ArrayList<>(List.of(
                new Task(Set.of(CheckId.FSYNC, CheckId.DISK_SPACE), self, () -> disk.measure(machine, timing)),
                new Task(Set.of(CheckId.FENCING_DEVICE), self, fencing::measure),
                new Task(Set.of(CheckId.WATCHDOG), self, () -> watchdog(timing)),
                new Task(Set.of(CheckId.REAL_TIME), self, () -> List.of(realTime())),
                new Task(Set.of(CheckId.STALLS), self, () -> List.of(stalls(timing))),
                new Task(Set.of(CheckId.CERTIFICATES), self, () -> List.of(certificates())),
                new Task(Set.of(CheckId.DNS), self, () -> List.of(dns()))));
        // Only the paths to voters carry lease renewals.
        if (!otherVoters.isEmpty()) {
            var leases = otherVoters.stream().map(peer -> new LeaseChecks(self, peer, config.ports().lease())).toList();
            tasks.add(new Task(Set.of(CheckId.LEASE_PORT, CheckId.LOSS), self,
                    () -> guard.measure(leases, timing, this::isUp)));
        }
        // Two non-voters are not measured against each other, which keeps the work linear in their number.
        for (var peer : voters.contains(self) ? directory.others() : otherVoters) {
            var addresses = directory.addressesOf(peer);
            var subject = PathChecks.subject(self, peer);
            addresses.stream().findFirst().ifPresent(first -> tasks
                    .add(new Task(PathProbe.CHECKS, subject, () -> path(peer, first, selected, timing))));
            if (addresses.size() > 1 && config.addresses().size() > 1) {
                tasks.add(new Task(SECOND_PATH_CHECKS, subject + SECOND_PATH,
                        () -> secondPath(peer, addresses.getLast(), selected, timing)));
            }
        }
        return tasks;
    }

    private List<CheckResult> path(NodeName peer, InetAddress host, Set<CheckId> selected, TimingBudget timing)
            throws InterruptedException {
        var results = PathChecks.judge(config.node(), peer,
                paths.measure(peer, host, config.ports().api(), config.ports().raft(), selected), timing);
        return directory.member(peer).filter(MemberEntry::voter).isPresent()
                ? results
                : results.stream().map(result -> result.check() == CheckId.RAFT_PORT
                        ? CheckId.RAFT_PORT.skipped(result.subject(),
                                peer + " is a non-voter, which opens no Raft port")
                        : result).toList();
    }

    private List<CheckResult> secondPath(NodeName peer, InetAddress host, Set<CheckId> selected, TimingBudget timing)
            throws InterruptedException {
        var checks = selected.stream().filter(SECOND_PATH_CHECKS::contains).collect(Collectors.toSet());
        return path(peer, host, checks, timing).stream().filter(result -> checks.contains(result.check()))
                .map(result -> new CheckResult(result.check(), result.subject() + SECOND_PATH, result.verdict(),
                        result.message(), result.measure(), result.remedy()))
                .toList();
    }

    private CheckResult dns() {
        return config.witness() || !config.ports().servesDns()
                ? CheckId.DNS.skipped(config.node(), config.witness() ? "a witness serves no DNS" : "ports.dns is off")
                : machine.dns(config.ports().dns(), ZoneQuery
                        .error(new InetSocketAddress(config.address(), config.ports().dns()), config.dns().zone()));
    }

    private boolean isUp(NodeName node) {
        return journal.state().node(node).filter(Node::isUp).isPresent();
    }

    private TimingBudget timing() {
        return timing(guard.profile().orElse(config.profile()));
    }

    private TimingBudget timing(Profile profile) {
        return new TimingBudget(profile.name(), profile.renewMillis(), profile.leaseMillis(), profile.reactionMillis(),
                Timing.of(config.profile()).electionMin().toMillis());
    }

    private CheckResult stalls(TimingBudget timing) {
        if (config.witness()) {
            return CheckId.STALLS.skipped(config.node(), "a witness has no groups to lose");
        }
        boolean suspends = config.selfFencing().watchdog().isEmpty()
                && StallCheck.suspendsAllGroups(journal.state(), config.node());
        var check = new StallCheck(config.node(), timing, suspends,
                Profile.values().stream().map(this::timing).toList());
        return guard.recentHealth().map(health -> check.judge(health.longestGapMillis()))
                .orElseGet(() -> CheckId.STALLS.skipped(config.node(), "the guard does not report"));
    }

    private CheckResult realTime() {
        if (config.witness()) {
            return CheckId.REAL_TIME.skipped(config.node(), "a witness has no groups to stop in time");
        }
        return config.demoLoopback()
                ? CheckId.REAL_TIME.skipped(config.node(), "demo_loopback does not use real-time scheduling")
                : machine.realTime(SchedulingPolicies.guard(), SchedulingPolicies.launcher(),
                        config.profile().needsRealTime(), config.profile().word());
    }

    private CheckResult certificates() {
        return credentials.map(used -> {
            var expiry = FirstExpiry.of(used);
            return machine.certificates(expiry.subject(), expiry.millis() - clock.wallMillis(), used.concerns());
        }).orElseGet(() -> machine.withoutTls(config.address().isLoopbackAddress()));
    }

    private List<CheckResult> watchdog(TimingBudget timing) {
        var warnings = journal.state().node(config.node()).map(Node::concerns).orElse(List.of());
        return config.selfFencing().watchdog().map(device -> machine.watchdog(
                timing.renewMillis() + Steering.longest(device.timeoutSeconds() * 1_000_000_000L) / 1_000_000, timing,
                warnings)).stream().toList();
    }

    private SortedMap<String, String> settings() {
        var settings = new TreeMap<String, String>();
        settings.put("cluster.name", config.clusterName());
        // The members of a managed node come from the log, and it can do without the cluster key.
        if (!config.managed()) {
            settings.put("nodes", config.nodes().entrySet().stream()
                    .map(node -> node.getKey() + "=" + node.getValue().getHostAddress())
                    .collect(Collectors.joining(",")));
            settings.put("cluster_key", config.security().clusterKey().isPresent() ? "set" : "unset");
        }
        settings.put("ports.api", Integer.toString(config.ports().api()));
        settings.put("ports.raft", Integer.toString(config.ports().raft()));
        settings.put("ports.lease", Integer.toString(config.ports().lease()));
        settings.put(SettingsChecks.PROFILE, config.profile().word());
        if (config.witness()) {
            return settings;
        }
        settings.put("ports.dns", config.ports().dnsText());
        settings.put("zone", config.dns().zone());
        settings.put("dns_update.zone", config.dns().update().map(NodeConfig.DnsUpdate::zone).orElse("unset"));
        settings.put(SettingsChecks.SELF_FENCE, config.selfFencing().action().name().toLowerCase(Locale.ROOT));
        settings.put(SettingsChecks.INTERNAL_NETWORKS,
                config.network().internal().stream().sorted().toList().toString());
        return settings;
    }
}
