package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.guard.protocol.Steering;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;

/// Breaks things, each for a while, as long as it is let. What it never does is what the cluster has nothing against:
/// killing launcher and guard of one machine at once, or a process that nothing ends, where no machine is
/// turned off for it.
final class Nemesis {
    private final World world;
    private final Dice dice;
    private final long pause;
    private final List<Stuck> stuck = new ArrayList<>();
    private final Set<Ambush> ambushes = new HashSet<>();
    private boolean active = true;

    private record Stuck(Host host, Kernel.Process process) {}

    /// A fault that waits for its moment.
    private record Ambush(Moment moment, Host host) {}

    Nemesis(World world) {
        this.world = world;
        this.dice = world.dice;
        // Members change only while the log works, and those runs have further faults of their own.
        this.pause = dice.between(150 * Timeline.MILLI, (world.outfit == Outfit.MEMBERSHIP ? 6 : 3) * Timeline.SECOND);
        world.onMoment(this::reached);
    }

    /// Faults follow each other until [#heal].
    Nemesis start() {
        next();
        return this;
    }

    /// One situation alone, so that no later fault ends what it has left stuck.
    void strikeOnce() {
        arrange(world.focus().orElseGet(this::anySituation));
    }

    private Situation anySituation() {
        return world.pauses.pick(List.of(Situation.values()));
    }

    private void next() {
        world.time.after(dice.between(pause / 4, pause * 2), () -> {
            if (active) {
                strike();
                next();
            }
        });
    }

    private void lasting(long nanos, Runnable end) {
        world.time.after(nanos, () -> {
            if (active) {
                end.run();
            }
        });
    }

    private Host host() {
        return dice.pick(world.hosts());
    }

    private void strike() {
        var focus = world.focus().filter(_ -> world.pauses.oneIn(2));
        if (focus.isPresent() || world.pauses.oneIn(3)) {
            arrange(focus.orElseGet(this::anySituation));
            return;
        }
        if (world.services && world.extras.oneIn(2)) {
            strikeService(world.extras.pick(world.hosts()));
            return;
        }
        if (world.outfit.sticks() && world.extras.oneIn(3)) {
            stick();
            return;
        }
        if (world.outfit == Outfit.ECHOING && world.extras.oneIn(2)) {
            neededProcessDies(world.extras.pick(world.hosts()));
            return;
        }
        if (world.isSteered() && world.extras.oneIn(5)) {
            slowAndAlone(world.extras.pick(world.hosts()));
            return;
        }
        switch (dice.roll(24)) {
            case 0 -> crash(host());
            case 1, 2 -> isolate(host().name, dice.roll(3));
            case 3, 4 -> cutSome();
            case 5 -> daemonEnds(host());
            case 6 -> freezeDaemon(host());
            case 7 -> {
                var host = host();
                if (host.hasLauncher()) {
                    host.killGuard();
                }
            }
            case 8, 9, 10 -> freezeGuard(host());
            case 11 -> host().killLauncher();
            case 12 -> {
                world.note("the leader is unseated");
                world.log.unseat();
            }
            case 13 -> weather();
            case 14 -> processDies(host());
            case 15, 16 -> freezeMachine(host());
            case 17, 18 -> echo();
            case 19 -> takeTurns(host());
            case 21 -> {
                var host = host();
                if (host.hasLauncher()) {
                    host.freezeLauncher(guardStall(host));
                }
            }
            case 22 -> pauseMachine(host());
            case 20 -> silence(host().name, dice.roll(3));
            default -> {
                if (dice.oneIn(6)) {
                    world.note("all machines crash");
                    world.hosts().forEach(this::crash);
                } else {
                    crash(host());
                }
            }
        }
    }

    private void strikeService(Host host) {
        if (host.kernel.effects.all().isEmpty() || host.clock.stopped()) {
            return;
        }
        var extras = world.extras;
        var effect = extras.pick(host.kernel.effects.all());
        long duration = extras.between(2 * Timeline.SECOND, 15 * Timeline.SECOND);
        switch (extras.roll(7)) {
            case 0 -> host.reboot(() -> {});
            case 1 -> {
                world.note(host + ": " + effect + " disappears");
                host.kernel.effects.remove(effect);
            }
            case 2 -> host.run.open().find(KernelCalls.epoch(effect.of), effect.resource.value()).ifPresent(entry -> {
                world.note(host + ": the record of " + effect + " is unreadable");
                effect.orphaned = true;
                host.run.damage(entry.number());
                lasting(duration, host.run::repair);
                // Only a new guard reads it.
                if (host.hasLauncher()) {
                    host.killGuard();
                }
            });
            case 3 -> host.killDaemon();
            default -> {
                effect.fault = extras.oneIn(2) ? LastingEffects.StopFault.FAILS : LastingEffects.StopFault.HANGS;
                world.note(host + ": the stop command of " + effect + " " + effect.fault);
                lasting(duration, () -> effect.fault = LastingEffects.StopFault.NONE);
            }
        }
    }

    /// Only its launcher and its kernel know the end of the lease, by clocks that are as slow as can be, and nobody who asks the wire
    /// hears it.
    private void slowAndAlone(Host host) {
        if (world.isSteered()) {
            host.steer(-Steering.BOUND);
        }
        freezeGuard(host, () -> takeover(host));
        isolate(host.name, 0, takeover(host));
    }

    private void neededProcessDies(Host host) {
        var needed = host.kernel.processes().stream().filter(p -> p.resource.value().equals("app")).toList();
        if (!needed.isEmpty() && !host.clock.stopped()) {
            host.kernel.end(world.extras.pick(needed));
        }
    }

    private void stick() {
        var host = world.extras.pick(world.hosts());
        var processes = host.kernel.processes();
        if (world.outfit == Outfit.FENCED && world.extras.oneIn(3)) {
            host.killBoth();
        } else if (!processes.isEmpty()) {
            var process = world.extras.pick(processes);
            world.note(host + ": a process of " + process.of + " can not be ended");
            host.kernel.stick(process);
            stuck.add(new Stuck(host, process));
            lasting(world.extras.delay(4 * Timeline.SECOND, 20 * Timeline.SECOND), () -> host.kernel.unstick(process));
        }
    }

    private void crash(Host host) {
        host.crash();
        lasting(dice.delay(3 * Timeline.SECOND, 12 * Timeline.SECOND), host::boot);
    }

    /// Cut off from everyone: both ways, only its words, or only its ears.
    private void isolate(NodeName node, int how) {
        isolate(node, how, dice.delay(2 * Timeline.SECOND, 10 * Timeline.SECOND));
    }

    private void isolate(NodeName node, int how, long nanos) {
        world.note(node + " is cut off" + (how == 0 ? "" : how == 1 ? " (it is not heard)" : " (it hears nothing)"));
        for (var other : world.names()) {
            if (!other.equals(node)) {
                cut(node, other, how);
            }
        }
        lasting(nanos, () -> {
            for (var other : world.names()) {
                join(node, other);
            }
        });
    }

    /// The guards do not reach each other; the log works.
    private void silence(NodeName node, int how) {
        world.wire.silence(node, world.names(), how != 2, how != 1);
        world.note(node + "'s guard is cut off"
                + (how == 0 ? "" : how == 1 ? " (it is not heard)" : " (it hears nothing)"));
        lasting(dice.delay(2 * Timeline.SECOND, 10 * Timeline.SECOND), () -> {
            for (var other : world.names()) {
                join(node, other);
            }
        });
    }

    private void cutSome() {
        int links = 1 + dice.roll(world.names().size());
        for (int i = 0; i < links; i++) {
            var from = dice.pick(world.names());
            var to = dice.pick(world.names());
            if (!from.equals(to)) {
                int how = dice.roll(3);
                world.note("the link " + from + " - " + to + " breaks" + (how == 0 ? "" : " one way"));
                cut(from, to, how);
                lasting(dice.delay(3 * Timeline.SECOND, 12 * Timeline.SECOND), () -> join(from, to));
            }
        }
    }

    /// Two acceptors in turn do not hear a node, each for a little longer than it waits: never a majority at once, so the node
    /// keeps its lease, and yet one after the other calls it silent.
    private void takeTurns(Host of) {
        var others = new ArrayList<>(world.names());
        others.remove(of.name);
        if (others.size() < 2) {
            return;
        }
        var first = dice.pick(others);
        others.remove(first);
        var second = dice.pick(others);
        world.note(of + " is not heard by " + first + " and by " + second + " in turn");
        deaf(of, first, second, 2 + dice.roll(8));
    }

    private void deaf(Host of, NodeName now, NodeName then, int turns) {
        world.wire.cut(of.name, now);
        long least = of.profile.acceptorWaitNanos();
        lasting(dice.between(least, least + 4 * of.profile.renewNanos()), () -> {
            world.wire.join(of.name, now);
            if (turns > 0) {
                lasting(dice.between(0, 3 * of.profile.renewNanos()), () -> deaf(of, then, now, turns - 1));
            }
        });
    }

    private void cut(NodeName node, NodeName other, int how) {
        if (how != 2) {
            world.wire.cut(node, other);
        }
        if (how != 1) {
            world.wire.cut(other, node);
        }
    }

    private void join(NodeName a, NodeName b) {
        world.wire.join(a, b);
        world.wire.join(b, a);
    }

    /// At once, or again and again, or only its connection; the next one may be too late for what runs.
    private void daemonEnds(Host host) {
        switch (world.extras.roll(4)) {
            case 0 -> host.cutDaemon();
            case 1 -> host.killDaemon(world.extras.between(8 * Timeline.SECOND, 14 * Timeline.SECOND));
            case 2 -> {
                host.killDaemon();
                lasting(world.extras.between(Timeline.SECOND, 5 * Timeline.SECOND), host::killDaemon);
            }
            default -> host.killDaemon();
        }
        if (world.extras.oneIn(2)) {
            lasting(world.extras.between(Timeline.MILLI, 2 * Timeline.SECOND), () -> processDies(host));
        }
    }

    private void freezeDaemon(Host host) {
        host.daemon().ifPresent(d -> {
            world.note(host + ": its daemon is frozen");
            d.alive.freeze();
            world.time.after(dice.delay(2 * Timeline.SECOND, 14 * Timeline.SECOND), d.alive::thaw);
        });
    }

    /// The worst moment to stand still, and for longer than the others wait.
    private void reached(Moment moment, Host host) {
        boolean awaited = ambushes.remove(new Ambush(moment, host));
        if (!active || !awaited && !dice.oneIn(60)) {
            return;
        }
        switch (moment) {
            case STEP_AUTHORISED -> freezeGuard(host, () -> awaited ? takeover(host) : guardStall(host));
            case GUARD_THAWS -> freezeGuard(host, () -> takeover(host));
            case LAUNCHER_THAWS -> {
                host.freezeLauncher(takeover(host));
                if (dice.oneIn(2)) {
                    isolate(host.name, 0, takeover(host) + Timeline.SECOND);
                }
            }
            case STOP_COMMAND -> lasting(dice.between(0, 100 * Timeline.MILLI), host::killDaemon);
        }
    }

    /// Long enough for another node to start the groups.
    private static long takeover(Host host) {
        return host.profile.acceptorWaitNanos() + 2 * Timeline.SECOND;
    }

    private void arrange(Situation situation) {
        var busy = world.hosts().stream().filter(each -> !each.kernel.processes().isEmpty()).toList();
        var host = busy.isEmpty() ? host() : dice.pick(busy);
        long lease = host.profile.leaseNanos();
        switch (situation) {
            case LATE_GUARD_THAW -> suspendBriefly(host, Moment.GUARD_THAWS);
            case LATE_LAUNCHER_THAW -> suspendBriefly(host, Moment.LAUNCHER_THAWS);
            case SLOW_FREEZE -> slowFreeze(host);
            case DOUBLE_CLOCK_STOP -> stopClockTwice(host);
            case LATE_GUARD -> freezeGuard(host, () -> dice.oneIn(3)
                    ? lease + dice.between(0, 5 * Timeline.SECOND)
                    : dice.between(lease - 2 * host.profile.renewNanos(), lease + host.profile.reactionNanos()));
            case LATE_GUARD_IN_AN_OUTAGE -> {
                long nanos = lease + dice.between(0, Timeline.SECOND);
                freezeGuard(host, () -> nanos);
                new CommonFault(world).pauseNetwork(nanos);
            }
            case SLOW_AND_ALONE -> slowAndAlone(host);
            case INTERRUPTED_STOP -> world.hosts().forEach(each -> ambushes.add(new Ambush(Moment.STOP_COMMAND, each)));
            case LATE_START -> {
                ambushes.add(new Ambush(Moment.STEP_AUTHORISED, host));
                processDies(host);
            }
            case COMMON_PAUSE -> new CommonFault(world).pause(dice.delay(2 * Timeline.SECOND, 8 * Timeline.SECOND));
            case ALTERNATING_SILENCE -> takeTurns(host);
            case LATE_ACKNOWLEDGEMENTS -> lateAcknowledgements(host);
            case FORGETFUL_ACCEPTOR -> forgetfulAcceptor(host);
            case REPEATED_PROPOSALS -> {
                echo();
                repeatRelease();
            }
            case UNSEEN_EXIT -> {
                host.killDaemon();
                processDies(host);
            }
            case NEEDED_PROCESS_EXITS -> busy.forEach(this::neededProcessDies);
            case OVERTAKEN_START -> overtakeStart(host);
            case LARGE_PROCESSES -> {
                world.note(host + ": its processes are large");
                host.kernel.processes()
                        .forEach(process -> host.kernel.enlarge(process, dice.between(0, 2 * Timeline.SECOND)));
                isolate(host.name, 0, dice.between(lease, takeover(host)));
            }
            case DAEMON_TROUBLE -> {
                long nanos = dice.between(2 * Timeline.SECOND, 18 * Timeline.SECOND);
                if (dice.oneIn(8)) {
                    new CommonFault(world).stopLog(nanos);
                } else {
                    new CommonFault(world).stopLog(host, dice.oneIn(2), nanos);
                }
            }
        }
    }

    /// The node is heard and hears nothing, so its lease expires and no acceptor suspects it yet.
    private void suspendBriefly(Host host, Moment moment) {
        ambushes.add(new Ambush(moment, host));
        isolate(host.name, 2, host.profile.leaseNanos() + dice.between(0, 2 * host.profile.reactionNanos()));
    }

    private void lateAcknowledgements(Host host) {
        world.note(host + " hears everything late");
        world.wire.delayTo(host.name, dice.between(0, Math.min(host.profile.leaseNanos(), 700 * Timeline.MILLI)));
        lasting(2 * host.profile.renewNanos(), () -> {
            world.wire.delayTo(host.name, 0);
            isolate(host.name, 1, takeover(host));
        });
    }

    private void forgetfulAcceptor(Host holder) {
        var acceptor = host();
        if (acceptor.name.equals(holder.name)) {
            return;
        }
        world.note(holder + " reaches only " + acceptor);
        world.names().stream().filter(other -> !other.equals(acceptor.name) && !other.equals(holder.name))
                .forEach(other -> cut(holder.name, other, 0));
        lasting(holder.profile.acceptorWaitNanos(), () -> {
            isolate(holder.name, 0, takeover(holder));
            if (acceptor.hasLauncher()) {
                acceptor.killGuard();
            }
        });
    }

    /// A group is moved from a node that has released it before, and that old release is proposed again meanwhile.
    private void repeatRelease() {
        var state = world.log.newest();
        for (var entry : world.log.entries().reversed()) {
            if (entry.proposal().command() instanceof Command.Released old && state.group(old.group())
                    .flatMap(Group::owner).filter(owner -> owner.node().equals(old.node())).isPresent()) {
                var host = world.host(old.node());
                move(host, old.group());
                lasting(100 * Timeline.MILLI, () -> propose(host, old));
                return;
            }
        }
    }

    private static void move(Host through, GroupName group) {
        propose(through, new Command.MoveGroup(group, Optional.empty(), Optional.empty(), OptionalLong.empty(), false));
    }

    static void propose(Host through, Command command) {
        through.daemon().ifPresent(d -> d.alive.now("api", () -> d.replica.propose(Proposal.of(command), _ -> {})));
    }

    private void overtakeStart(Host host) {
        host.delayNextStart(Optional.of(of -> {
            world.note(host + ": a start of " + of + " is late, and its group is moved");
            move(host, of.group());
            return dice.between(0, Timeline.SECOND);
        }));
        processDies(host);
    }

    private void slowFreeze(Host host) {
        for (var process : host.kernel.processes()) {
            world.note(host + ": a process of " + process.of + " cannot be frozen");
            host.kernel.block(process);
            world.time.after(dice.between(0, 2 * takeover(host)), () -> host.kernel.unblock(process));
        }
        long lease = host.profile.leaseNanos();
        switch (dice.roll(3)) {
            case 0 -> freezeGuard(host, () -> takeover(host));
            case 1 -> isolate(host.name, 0, dice.between(lease, takeover(host)));
            default -> {
                // The guard returns while the launcher counts down to its kill.
                isolate(host.name, 0, takeover(host));
                freezeGuard(host, () -> lease + dice.between(-host.profile.renewNanos(), host.profile.reactionNanos()));
            }
        }
    }

    private void stopClockTwice(Host host) {
        if (world.outfit == Outfit.WATCHED) {
            return;
        }
        host.sleep();
        world.time.after(dice.between(0, host.profile.leaseNanos() / 2), () -> {
            host.wake();
            host.afterRenewal(() -> {
                if (active) {
                    host.sleep();
                    world.time.after(takeover(host), host::wake);
                }
            });
        });
    }

    private long guardStall(Host host) {
        return dice.delay(host.profile.leaseNanos() * 2, host.profile.leaseNanos() / 4 + 8 * Timeline.SECOND);
    }

    private void freezeGuard(Host host) {
        freezeGuard(host, () -> guardStall(host));
    }

    private void freezeGuard(Host host, LongSupplier nanos) {
        if (!host.hasLauncher() && !host.isLauncherFrozen()) {
            return;
        }
        host.guard().ifPresent(g -> {
            world.note(host + ": its guard is frozen");
            g.alive.freeze();
            world.time.after(nanos.getAsLong(), () -> {
                if (g.alive.frozen() && !g.alive.dead()) {
                    world.note(host + ": its guard thaws");
                    host.thaw(g.alive);
                }
            });
        });
    }

    /// For so long that the others give it up, and for so short that nobody does.
    /// Not where a watchdog has to end what is stuck: its timer stands still as well, and for as long as it runs after that
    /// nothing on the machine can help; that is the limit of frozen clocks, and not what is looked at here.
    private void freezeMachine(Host host) {
        if (world.outfit == Outfit.WATCHED) {
            return;
        }
        host.sleep();
        world.time.after(dice.oneIn(2)
                ? dice.between(2 * Timeline.SECOND, 8 * Timeline.SECOND)
                : dice.delay(host.profile.leaseNanos(), 12 * Timeline.SECOND), host::wake);
    }

    private void pauseMachine(Host host) {
        if (world.outfit != Outfit.WATCHED) {
            host.pause();
            world.time.after(guardStall(host), host::wake);
        }
    }

    private void weather() {
        world.note("datagrams are lost, doubled and late");
        world.wire.weather(dice.oneIn(3) ? 0.3 : 0.05, dice.oneIn(2) ? 0.2 : 0,
                dice.between(Timeline.MILLI, dice.oneIn(4) ? 400 * Timeline.MILLI : 30 * Timeline.MILLI));
        world.log.lagging(dice.between(0, 2 * Timeline.SECOND));
        lasting(dice.between(Timeline.SECOND, 6 * Timeline.SECOND), world.wire::heal);
    }

    /// Proposals come a second time, long after they were decided: a client that was cut off, a leader that was deposed.
    private void echo() {
        world.note("proposals come twice");
        world.log.echoing(2, dice.between(Timeline.SECOND, 8 * Timeline.SECOND));
        lasting(dice.between(2 * Timeline.SECOND, 8 * Timeline.SECOND),
                world.log::quiet);
    }

    private void processDies(Host host) {
        var processes = host.kernel.processes();
        if (!processes.isEmpty() && !host.clock.stopped()) {
            host.kernel.end(dice.pick(processes));
        }
    }

    /// Everything works again from now on.
    void heal() {
        active = false;
        world.note("everything is healed");
        world.wire.heal();
        world.log.lagging(0);
        world.log.quiet();
        stuck.forEach(s -> s.host().kernel.unstick(s.process()));
        for (var host : world.hosts()) {
            host.run.repair();
            host.kernel.effects.all().forEach(effect -> effect.fault = LastingEffects.StopFault.NONE);
            host.wake();
            host.boot();
            host.thawAll();
            host.repairDaemon();
            host.delayNextStart(Optional.empty());
            world.log.stallDisk(host.name, false);
        }
    }

    boolean active() {
        return active;
    }
}
