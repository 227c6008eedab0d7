package io.fci.guard;

import io.fci.guard.executor.GuardExecutor;
import io.fci.guard.executor.TeardownWorker;
import io.fci.guard.executor.ownership.FencingMechanisms;
import io.fci.guard.executor.ownership.LeaseFiles;
import io.fci.guard.executor.ownership.LeaseGrant;
import io.fci.guard.executor.ownership.StopResult;
import io.fci.guard.executor.process.Reaper;
import io.fci.guard.host.Gate;
import io.fci.guard.host.KernelMachine;
import io.fci.guard.host.LoopbackMachine;
import io.fci.guard.host.Machine;
import io.fci.guard.host.WitnessMachine;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.LibcVersion;
import io.fci.guard.linux.PipeEnd;
import io.fci.guard.linux.Scheduling;
import io.fci.guard.linux.Self;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.Uptime;
import io.fci.guard.linux.WatchdogDevice;
import io.fci.guard.log.AsyncLog;
import io.fci.guard.log.Log;
import io.fci.guard.log.StderrLog;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.TeardownStep;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/// Entry point of `fci-guard --settings FILE [--cgroup DIR] [--units DIR] [--deadlines DESCRIPTOR] [--priority N]`: what must be true before a lease may be kept, then the
/// threads, connected.
public final class Guard {
    /// Configuration that no restart repairs, as in sysexits.h.
    static final int MISCONFIGURED = 78;
    /// What it needs is not to be had any more: its launcher.
    private static final int UNWATCHED = 69;

    private static final String USAGE = "usage: fci-guard --settings FILE [--cgroup DIR] [--units DIR]"
            + " [--deadlines DESCRIPTOR] [--priority N]";
    /// What survived so many collections is old: MaxTenuringThreshold of `dist/bin/fci`, and one more.
    private static final int AGES = 5;
    private static final int AT_ONCE = 64 << 10;
    private static final long CLEAN_NANOS = 10_000_000_000L;

    private Guard() {}

    public static void main(String[] args) {
        if (!LibcVersion.isSupported()) {
            StderrLog.error("FCI needs glibc 2.34 or newer");
            System.exit(MISCONFIGURED);
        }
        try {
            run(args);
        } catch (SettingsException e) {
            StderrLog.error("Invalid configuration", "error", e.getMessage());
            System.exit(MISCONFIGURED);
        } catch (IOException e) {
            StderrLog.error("Cannot start the guard", "error", e.getMessage());
            System.exit(1);
        }
    }

    private static void run(String[] args) throws SettingsException, IOException {
        var settings = SettingsFile.read(
                Path.of(option(args, "--settings").orElseThrow(() -> new SettingsException(USAGE))), Self.hostname());
        var keyring = new GuardKeyring(settings);
        Thread.setDefaultUncaughtExceptionHandler(Guard::die);
        Files.createDirectories(settings.run());
        var lock = alone(settings.run());
        StderrLog.warmUp();
        var log = new AsyncLog(settings.logLevel(), StderrLog::write);
        var concerns = new ArrayList<String>();
        settings.fence().warning().ifPresent(concerns::add);
        var deadlines = deadlines(option(args, "--deadlines"), concerns);
        var priority = priority(option(args, "--priority"));
        var profile = profileInForce(settings, priority.isPresent() || Self.realTime(), concerns);
        var machine = machine(settings, profile, option(args, "--cgroup"), option(args, "--units"), log);
        concerns.addAll(machine.concerns());
        lockMemory(settings, concerns, log);
        if (!keyring.hasKey() && !settings.demoLoopback()) {
            concerns.add("no cluster key: anyone who can send from a node's address can impersonate that node");
        }
        var launcher = new LauncherLine(deadlines, profile, uptimeBehind(concerns));

        var reaper = new Reaper(log);
        var grant = new LeaseGrant();
        var leaseFiles = new LeaseFiles(settings.run(), grant, log);
        // What an earlier guard left behind ends before anybody may say that its incarnation is over.
        var found = clean(machine, leaseFiles.left(), () -> new GuardExecutor(machine, profile, grant, reaper,
                settings.data(), settings.run(), leaseFiles, _ -> {}, FencingMechanisms.NONE, log).runStopActions());
        var fenceRecord = new SelfFenceRecord(settings.run(), settings.data());
        var lastEnd = fenceRecord.take(log).map(why -> new ToDaemon.TornDown(0, LeaseLossReason.SELF_FENCED,
                "the node fenced itself: " + why, found.map(ToDaemon.TornDown::steps).orElse(List.of())))
                .or(() -> found);
        // The daemon needs longer to start than what follows here, and tries again until this guard listens: a node that returns is
        // needed.
        var daemonSeen = new AtomicBoolean();
        var keeper = new DaemonKeeper(settings, machine.daemon(), reaper, daemonSeen::get,
                status -> Thread.ofPlatform().name("exit").start(() -> System.exit(status)), log);
        keeper.start();
        var rehearsal = new TeardownRehearsal(machine, reaper);
        rehearsal.warmUp();
        // Not earlier: a runtime that starts keeps two processors busy, and nothing else on them would run meanwhile.
        if (priority.isPresent()) {
            Scheduling.makeRealTime(priority.get());
        }
        rehearsal.time(profile).ifPresent(concerns::add);

        var guard = UUID.randomUUID();
        var newest = new AtomicReference<DaemonLine>();
        var plane = new LeasePlane(settings, profile, keyring);
        var watchdog = watchdog(settings, profile, concerns, log);
        var lease = new LeaseLoop(settings, profile, guard, plane, grant, machine, launcher, watchdog,
                lastEnd, log);
        var fence = new SelfFence(settings.selfFence(), watchdog, fenceRecord);
        var executor = new GuardExecutor(machine, profile, grant, reaper, settings.data(), settings.run(), leaseFiles,
                event -> Optional.ofNullable(newest.get()).ifPresent(line -> line.send(event)),
                new FencingMechanisms(fence::fence, fence.kind().restartsTheMachine(), deadlines.isPresent(),
                        settings.watchdog().isPresent()),
                log);
        executor.prestartThreads();
        if (executor.runStopActions() instanceof StopResult.NotStopped(var left)) {
            throw new IOException("cannot clean up the previous guard's resources: " + left);
        }
        TeardownRehearsal.takeover(executor, grant);
        executor.reportTo(event -> deliver(lease, event));
        var teardown = new TeardownWorker(machine, executor, report -> lease.tell(new LeaseOrder.TornDown(report)),
                fence::fence);
        var welcome = new ToDaemon.Welcome(guard, 0, profile, Self.realTime(), settings.demoLoopback(),
                machine.tunnels().possible(), concerns, List.copyOf(settings.lease().peers().keySet()));
        var end = new OrderlyEnd(newest, grant, executor, settings.stopSeconds(), log);
        var socket = new DaemonSocket(settings, lease, executor, end, welcome, newest,
                daemonSeen, log);
        Runtime.getRuntime()
                .addShutdownHook(Thread.ofPlatform().name("stop")
                        .unstarted(() -> stop(end, lease, keeper, machine.gate(), watchdog, executor)));

        // What the start left behind is collected while there is no lease to be late for: the first collection with one would
        // have to copy it, for 5 ms.
        System.gc();
        lease.start(teardown::begin, executor::apply, executor::killAll, executor.groups(), keeper::replace, () -> {
            log.error("Launcher exited, stopping all groups and exiting");
            Thread.ofPlatform().name("exit").start(() -> System.exit(UNWATCHED));
        });
        socket.start();
        Reminder.start(lease::health, executor::announceAgain);
        log.info("Guard started", "node", settings.node(), "cluster", settings.clusterName(),
                "profile", profile.word());
        concerns.forEach(concern -> log.warn("Guard runs with a limitation", "detail", concern));
        age();
        report(plane, lease, launcher, log);
        lock.release();
    }

    /// No event may be lost. The launcher bounds this wait: it replaces a guard whose lease thread hangs.
    private static void deliver(LeaseLoop lease, MachineEvent event) {
        while (!lease.tell(new LeaseOrder.FromMachine(event))) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    /// The launcher's pipe is set up first of all: no child may be started that keeps it open.
    private static Optional<PipeEnd> deadlines(Optional<String> descriptor, List<String> concerns)
            throws SettingsException {
        if (descriptor.isEmpty()) {
            concerns.add("no launcher: nothing stops the groups if the guard hangs or dies");
            return Optional.empty();
        }
        try {
            return Optional.of(PipeEnd.inherited(Integer.parseInt(descriptor.get())));
        } catch (NumberFormatException | SystemCallException e) {
            throw new SettingsException("--deadlines " + descriptor.get()
                    + " is not a pipe that the launcher left open: " + e.getMessage());
        }
    }

    private static Optional<Integer> priority(Optional<String> given) throws SettingsException {
        if (given.isPresent() && !given.get().matches("[1-9][0-9]?")) {
            throw new SettingsException("--priority " + given.get() + " is not a real-time priority (1 to 99)");
        }
        return given.map(Integer::valueOf);
    }

    /// A launcher that was told the time of another clock than its own would end nothing for days.
    private static long uptimeBehind(List<String> concerns) throws IOException {
        long behind = Uptime.behindNanos();
        if (behind != 0) {
            concerns.add("/proc/uptime is this container's own, " + behind / 1_000_000_000
                    + " s behind the machine's clock (lxcfs): the launcher's deadlines use it, but a service must not"
                    + " compare FCI_LEASE_FILE with it");
        }
        return behind;
    }

    /// The first young collection of a JVM takes several times as long as the next ones, and what stays is copied by each of
    /// them until it is old. The daemon that will ask for a lease needs longer than this to start.
    private static void age() {
        long enough = AGES * Runtime.getRuntime().totalMemory();
        byte[] garbage = null;
        for (long made = 0; made < enough; made += AT_ONCE) {
            garbage = new byte[AT_ONCE];
        }
        Reference.reachabilityFence(garbage);
    }

    /// With a thread missing a guard must not live; the launcher ends every group when it is gone.
    private static void die(Thread thread, Throwable e) {
        try {
            StderrLog.error("Thread failed, exiting", "thread", thread.getName(), "error", e);
            StderrLog.stackTrace(e);
        } finally {
            Runtime.getRuntime().halt(SelfFence.EXIT);
        }
    }

    /// Two guards of one node would end each other's groups.
    private static FileLock alone(Path run) throws IOException {
        var channel = FileChannel.open(run.resolve("guard.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        return Optional.ofNullable(channel.tryLock())
                .orElseThrow(() -> new IOException("another guard of this node is running (it holds " + run
                        + "/guard.lock)"));
    }

    private static Machine machine(Settings settings, Profile profile, Optional<String> cgroup,
            Optional<String> units, Log log)
            throws SettingsException, IOException {
        if (settings.witness()) {
            return new WitnessMachine(LoopbackMachine.in(settings.run()));
        }
        if (settings.demoLoopback()) {
            return LoopbackMachine.in(settings.run());
        }
        if (!Self.root()) {
            throw new SettingsException("the guard needs root for cgroups, addresses and real-time scheduling;"
                    + " demo_loopback=true runs a demo cluster on one machine without root");
        }
        return KernelMachine.in(Path.of(cgroup.orElseThrow(
                () -> new SettingsException("--cgroup DIR is missing: the launcher passes it; " + USAGE))),
                units.map(Path::of), settings.run(), profile.leaseNanos(), log);
    }

    private static void lockMemory(Settings settings, List<String> concerns, Log log) {
        if (settings.demoLoopback()) {
            return;
        }
        try {
            Self.lockMemory();
        } catch (SystemCallException e) {
            if (settings.witness()) {
                // Expected without privileges, and no group depends on a witness's own lease.
                log.info("Memory is not locked", "error", e.getMessage());
            } else {
                concerns.add("memory is not locked (" + e.getMessage() + "): a machine that swaps can lose its lease");
            }
        }
    }

    /// A profile whose times need real-time scheduling is not kept without it: a lease that is lost by lateness under
    /// load is an outage, and a slower profile is not. A loopback cluster serves no real clients, and keeps its times.
    static Profile profileInForce(Settings settings, boolean realTime, List<String> concerns) {
        var profile = settings.profile();
        if (!profile.needsRealTime() || realTime || settings.demoLoopback()) {
            return profile;
        }
        concerns.add("no real-time scheduling: runs profile relaxed instead of " + profile.word());
        return Profile.RELAXED;
    }

    /// Armed only after everything that an earlier guard left behind was found gone: until then a watchdog that still counts
    /// is to restart this machine.
    private static Watchdog watchdog(Settings settings, Profile profile, List<String> concerns, Log log)
            throws SettingsException {
        if (settings.watchdog().isEmpty()) {
            return Watchdog.NONE;
        }
        var wanted = settings.watchdog().get();
        if (wanted.timeoutSeconds() < profile.minWatchdogSeconds()) {
            throw new SettingsException("watchdog.seconds " + wanted.timeoutSeconds() + " is too short for profile "
                    + profile.word() + ", which renews every " + profile.renewNanos() / 1_000_000
                    + " ms: a few lost datagrams would restart this machine");
        }
        try {
            var device = WatchdogDevice.arm(wanted.device(), wanted.timeoutSeconds());
            Watchdog.uncovered(profile, Watchdog.resetSeconds(device.identity(), device.timeoutSeconds()))
                    .ifPresent(concerns::add);
            if (device.neverStops()) {
                concerns.add(
                        "the watchdog '" + device.identity() + "' cannot be stopped (nowayout): when this node stops,"
                                + " its machine reboots unless the node is started again in time");
            }
            log.info("Watchdog armed", "identity", device.identity(), "timeout_s", device.timeoutSeconds());
            return new PettedWatchdog(new PettedWatchdog.Device() {
                @Override
                public void pet() throws IOException {
                    device.pet();
                }

                @Override
                public void disarm() throws IOException {
                    device.disarm();
                }
            }, BootClock::now, log);
        } catch (IOException e) {
            throw new SettingsException("watchdog.device " + wanted.device() + " cannot be used: " + e.getMessage());
        }
    }

    private interface StopCommands {
        StopResult run() throws IOException;
    }

    /// How it was ended, if there was anything.
    ///
    /// @param held whether the earlier guard held anything: its launcher has ended most of it by now
    /// @param stops run before giving up: one process that cannot be killed must not keep other groups active
    private static Optional<ToDaemon.TornDown> clean(Machine machine, boolean held, StopCommands stops)
            throws IOException {
        boolean something = held || !machine.processes().open().isEmpty() || !machine.addresses().marked().isEmpty();
        var steps = new ArrayList<TeardownStep>();
        var result = TeardownWorker.tearDown(machine, BootClock.now() + CLEAN_NANOS, steps);
        if (result instanceof StopResult.NotStopped(var problem)) {
            throw new IOException("cannot stop the previous guard's resources: " + problem
                    + (stops.run() instanceof StopResult.NotStopped(var left) ? "; " + left : ""));
        }
        machine.gate().forgetAddresses();
        return something
                ? Optional
                        .of(new ToDaemon.TornDown(0, LeaseLossReason.GUARD_EXITED,
                                "the guard exited or hung earlier; this was only the next guard's final cleanup",
                                steps))
                : Optional.empty();
    }

    /// On SIGTERM: let the groups stop in order, give up the lease, end everything, say so to the other nodes, then end the daemon.
    private static void stop(OrderlyEnd end, LeaseLoop lease, DaemonKeeper keeper, Gate gate, Watchdog watchdog,
            GuardExecutor executor) {
        end.await();
        var done = new CountDownLatch(1);
        lease.tell(new LeaseOrder.Stop(done::countDown));
        try {
            boolean clean = done.await(7, TimeUnit.SECONDS);
            if (!clean) {
                StderrLog.error("Teardown timed out, leaving the groups to the launcher", "timeout_s", 7);
            }
            keeper.stop();
            executor.flushOutput();
            // Otherwise it stays, closed, before whatever is left.
            if (clean) {
                gate.remove();
                watchdog.disarm();
            }
        } catch (IOException e) {
            StderrLog.error("Shutdown failed", "error", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// The main thread's life: refreshes keys and sockets, counts what strangers sent, and says once a minute what the lease thread counted and does not
    /// say itself.
    private static void report(LeasePlane plane, LeaseLoop lease, LauncherLine launcher, Log log) {
        var never = new CountDownLatch(1);
        var said = lease.health();
        long unsaid = 0;
        try {
            for (int second = 1; !never.await(1, TimeUnit.SECONDS); second++) {
                boolean minute = second % 60 == 0;
                plane.table().refresh();
                try {
                    lease.strangers(plane.table().countStrangers());
                } catch (IOException e) {
                    if (minute) {
                        log.warn("Cannot count datagrams from unknown senders", "error", e.getMessage());
                    }
                }
                if (!minute) {
                    continue;
                }
                var health = lease.health();
                if (health.dropped() > said.dropped() || health.unsent() > said.unsent()) {
                    log.warn("Lease datagrams were rejected or not sent in the last minute",
                            "rejected", health.dropped() - said.dropped(), "unsent", health.unsent() - said.unsent());
                }
                said = health;
                if (launcher.unsaid() != unsaid) {
                    log.error("Launcher is not reading deadlines, so nothing stops the groups if the guard hangs",
                            "lost_last_minute", launcher.unsaid() - unsaid);
                }
                unsaid = launcher.unsaid();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<String> option(String[] args, String name) throws SettingsException {
        Optional<String> value = Optional.empty();
        for (int i = 0; i < args.length; i += 2) {
            if (!List.of("--settings", "--cgroup", "--units", "--deadlines", "--priority").contains(args[i])
                    || i + 1 == args.length) {
                throw new SettingsException("'" + args[i] + "' is not a valid argument; " + USAGE);
            }
            value = args[i].equals(name) ? Optional.of(args[i + 1]) : value;
        }
        return value;
    }
}
