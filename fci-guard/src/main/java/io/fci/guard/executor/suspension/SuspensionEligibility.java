package io.fci.guard.executor.suspension;

import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.PollingThread;
import io.fci.guard.executor.ownership.StartBurst;
import io.fci.guard.host.Freezers;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.lease.OpenGroup;
import io.fci.guard.lease.OpenGroups;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Decides which open groups this machine can suspend, and tells the lease thread, the launcher and the daemon.
/// Changes are made under the monitor of the [EpochTable], so none outlives its epoch.
final class SuspensionEligibility implements OpenGroups {
    private static final long FIRST_SCAN_NANOS = 1_000_000_000;
    private static final long MAX_SCAN_INTERVAL_NANOS = 600_000_000_000L;
    private static final int MIN_LARGE_THREADS = 100;
    private static final int SCAN_PAUSE_FACTOR = 9;
    private static final long MAX_SCAN_PAUSE_NANOS = 20_000_000;
    private static final long RETRY_NANOS = 1_000_000_000;

    private record Scan(long dueNanos, long intervalNanos) {}

    private final LeaseGrant lease;
    private final EpochTable epochs;
    private final Optional<Freezers> freezers;
    private final LauncherFiles files;
    private final Consumer<ToDaemon> daemon;
    private final Log log;
    /// Why this node can suspend no group.
    private final Optional<GroupStopReason> nodeObstacle;
    private final Set<GroupEpoch> withIoUring = ConcurrentHashMap.newKeySet();
    private final Map<Claim, Integer> large = new ConcurrentHashMap<>();
    private final Map<GroupEpoch, Scan> scans = new ConcurrentHashMap<>();
    private final Set<GroupEpoch> changed = ConcurrentHashMap.newKeySet();
    /// Keeps an obstacle that has gone, as empty, because the daemon may have been away at that time.
    private final Map<GroupEpoch, Optional<GroupStopReason>> reported = new ConcurrentHashMap<>();

    SuspensionEligibility(LeaseGrant lease, EpochTable epochs, Optional<Freezers> freezers, FencingMechanisms fencing,
            LauncherFiles files, Consumer<ToDaemon> daemon, Log log) {
        this.lease = lease;
        this.epochs = epochs;
        this.freezers = freezers;
        this.files = files;
        this.daemon = daemon;
        this.log = log;
        if (fencing.watchdog()) {
            nodeObstacle = Optional.of(GroupStopReason.WATCHDOG);
        } else if (freezers.isEmpty() || !fencing.launcher()) {
            nodeObstacle = Optional.of(GroupStopReason.NO_FREEZER);
        } else {
            nodeObstacle = Optional.empty();
        }
    }

    @Override
    public List<OpenGroup> list() {
        long incarnation = lease.state().incarnation();
        // An Open that the teardown overtook may have left an epoch of an earlier incarnation.
        return epochs.all().stream().filter(open -> open.incarnation() >= incarnation).map(this::describe).toList();
    }

    @Override
    public int count() {
        return epochs.count();
    }

    @Override
    public Map<Claim, Integer> largeGroups() {
        return large;
    }

    @Override
    public boolean supportsSuspension() {
        return nodeObstacle.isEmpty();
    }

    private OpenGroup describe(OpenEpoch open) {
        var terms = open.terms();
        var obstacle = nodeObstacle;
        if (obstacle.isEmpty() && freezers.orElseThrow().hasForeignCgroup(open.id())) {
            obstacle = Optional.of(GroupStopReason.FOREIGN_CGROUP);
        } else if (obstacle.isEmpty() && !terms.fenced() && withIoUring.contains(open.id())) {
            obstacle = Optional.of(GroupStopReason.IO_URING);
        }
        return new OpenGroup(open.claim(), terms, obstacle);
    }

    /// Brings the launcher's file and the daemon up to date.
    void publish(GroupEpoch of) throws IOException {
        synchronized (epochs) {
            var open = epochs.find(of);
            if (open.isEmpty()) {
                return;
            }
            var group = describe(open.get());
            report(open.get(), group);
            if (group.isFrozenBeforeKill()) {
                files.allowSuspension(of, group.terms());
            } else if (group.terms().needsOnlyQuiet()
                    && group.obstacle().equals(Optional.of(GroupStopReason.FOREIGN_CGROUP))
                    && !freezers.orElseThrow().mayEscapeFreeze(of)) {
                files.delayKill(of, freezers.get().adoptedCgroups(of));
            } else {
                files.forbidSuspension(of);
            }
        }
    }

    private void report(OpenEpoch open, OpenGroup group) {
        var of = open.id();
        var obstacle = outsideWork(of).or(() -> group.obstacle().filter(_ -> group.terms().suspendLimitMillis() > 0));
        var before = reported.getOrDefault(of, Optional.empty());
        if (before.equals(Optional.of(GroupStopReason.UNTRACKED_WORK))) {
            return;
        }
        // A kill forgets the service without stopping it. It does so after the mark or the withdrawal, hence this order.
        boolean forgotten = before.equals(Optional.of(GroupStopReason.OUTSIDE_SERVICE))
                && (open.killed().isPresent() || lease.state().incarnation() != open.incarnation());
        if (!obstacle.equals(before) && !forgotten) {
            reported.put(of, obstacle);
            daemon.accept(new ToDaemon.SuspensionObstacle(group.claim(), obstacle));
        }
    }

    private Optional<GroupStopReason> outsideWork(GroupEpoch of) {
        return freezers.filter(it -> it.hasUntrackedWork(of)).map(_ -> GroupStopReason.UNTRACKED_WORK)
                .or(() -> freezers.filter(it -> it.hasOutsideService(of)).map(_ -> GroupStopReason.OUTSIDE_SERVICE));
    }

    /// For a daemon that has just taken over.
    void repeatReports() {
        synchronized (epochs) {
            reported.forEach((of, obstacle) -> epochs.find(of).ifPresent(
                    open -> daemon.accept(new ToDaemon.SuspensionObstacle(open.claim(), obstacle))));
        }
    }

    /// Does not block; the next [#step] publishes it.
    void mayHaveChanged(GroupEpoch of) {
        changed.add(of);
    }

    /// Looks for io_uring and counts the threads soon, then less and less often. This only informs the status, the
    /// launcher and the time of the freeze: its verification looks again.
    void scheduleScan(OpenEpoch open) {
        if (needsScan(open)) {
            scans.put(open.id(), new Scan(lease.now() + FIRST_SCAN_NANOS, FIRST_SCAN_NANOS));
        }
    }

    private boolean needsScan(OpenEpoch open) {
        return nodeObstacle.isEmpty() && !open.terms().fenced()
                && (open.terms().suspendLimitMillis() > 0 || open.terms().needsOnlyQuiet());
    }

    void forget(GroupEpoch of) {
        withIoUring.remove(of);
        forgetSize(of);
        scans.remove(of);
        reported.remove(of);
    }

    private void forgetSize(GroupEpoch of) {
        large.keySet().removeIf(claim -> OpenEpoch.id(claim).equals(of));
    }

    /// @return the nanoseconds until the next step
    long step(boolean holdScans) {
        boolean published = publishChanges();
        if (holdScans) {
            return StartBurst.GAP_MILLIS * 1_000_000;
        }
        long now = lease.now();
        var due = scans.entrySet().stream().filter(entry -> entry.getValue().dueNanos() <= now).findFirst();
        if (due.isPresent()) {
            scan(due.get().getKey(), due.get().getValue());
            // This thread has real-time priority, and the groups that it scans are still starting.
            return changed.isEmpty() ? Math.min(SCAN_PAUSE_FACTOR * (lease.now() - now), MAX_SCAN_PAUSE_NANOS) : 0;
        }
        long next = scans.values().stream().mapToLong(scan -> scan.dueNanos() - now).min().orElse(PollingThread.IDLE);
        return published ? next : Math.min(next, RETRY_NANOS);
    }

    private boolean publishChanges() {
        boolean published = true;
        for (var of : List.copyOf(changed)) {
            changed.remove(of);
            try {
                publish(of);
            } catch (IOException e) {
                log.warn("Cannot tell the launcher whether a group can be suspended", "group", of.group(), "error", e);
                changed.add(of);
                published = false;
            }
        }
        return published;
    }

    private void scan(GroupEpoch of, Scan scan) {
        if (epochs.find(of).filter(this::needsScan).isEmpty()) {
            scans.remove(of, scan);
            forgetSize(of);
            return;
        }
        long interval = Math.min(2 * scan.intervalNanos(), MAX_SCAN_INTERVAL_NANOS);
        scans.replace(of, scan, new Scan(lease.now() + interval, interval));
        try {
            // Only the groups that are scanned need a verification, and a cold one takes twice as long.
            freezers.orElseThrow().warmUp(of);
            boolean found = freezers.orElseThrow().usesIoUring(of);
            int threads = freezers.orElseThrow().threads(of);
            synchronized (epochs) {
                epochs.find(of).ifPresent(open -> {
                    if (threads >= MIN_LARGE_THREADS) {
                        large.put(open.claim(), threads);
                    } else {
                        large.remove(open.claim());
                    }
                    if (found ? withIoUring.add(of) : withIoUring.remove(of)) {
                        changed.add(of);
                    }
                });
            }
        } catch (IOException e) {
            log.warn("Cannot check a group for io_uring", "group", of.group(), "error", e);
        }
    }
}
