package io.fci.sim;

import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.guard.lease.LauncherDeadlines;
import io.fci.guard.protocol.GroupTerms;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// The function `watch_guard` of `fci-launcher`, for one guard. Times are hundredths of a second, slewed.
final class LauncherTwin {
    static final String THREAD = "loop";
    static final long HUNDREDTH = 10 * Timeline.MILLI;
    private static final long TICK = 3;
    private static final long IDLE = 50;
    private static final long STUCK = 500;
    private static final int REMOVAL_TRIES = 20;

    private enum Phase {
        NONE, HELD, EXPIRED
    }

    private final World world;
    private final Host host;
    private final Alive alive;
    private final Alive guard;
    private final ArrayDeque<Runnable> pipe = new ArrayDeque<>();
    private Phase phase = Phase.NONE;
    private LauncherDeadlines times = new LauncherDeadlines(0, 0, 0, 0);
    private boolean frozen = true;
    private boolean verifying;
    private boolean verified;
    private boolean escalated;
    private boolean removing;
    private long escalate;
    private long latest;
    private long nextSweep;
    private long quiet;
    private long removals;
    /// Numbers the waits, so that only the newest one ends in a round.
    private long waits;

    LauncherTwin(World world, Host host, Alive alive, Alive guard) {
        this.world = world;
        this.host = host;
        this.alive = alive;
        this.guard = guard;
        wake();
    }

    /// The line `D`.
    void deadline(LauncherDeadlines next) {
        // An ordinary renewal only lengthens the present wait, and needs no event of its own.
        if (phase == Phase.HELD && !frozen && pipe.isEmpty() && alive.acts() && next.freeze() >= times.freeze()) {
            hold(next);
        } else {
            write(() -> hold(next));
        }
    }

    private void hold(LauncherDeadlines next) {
        phase = Phase.HELD;
        verifying = false;
        verified = false;
        times = next;
    }

    /// The line `S`.
    void verifyingFreeze() {
        write(() -> verifying = true);
    }

    /// The line `V`.
    void freezeVerified() {
        write(() -> verified = true);
    }

    /// The line `Q`.
    void nothingHeld() {
        write(() -> {
            phase = Phase.NONE;
            freezeNode();
        });
    }

    private void write(Runnable line) {
        if (!alive.dead()) {
            pipe.add(line);
            if (pipe.size() == 1) {
                wake();
            }
        }
    }

    void wake() {
        await(0);
    }

    private void await(long hundredths) {
        long number = ++waits;
        long late = world.dice.delay(500 * Timeline.MICRO, 4 * Timeline.MILLI);
        host.steered.after(hundredths * HUNDREDTH + late, () -> alive.now(THREAD, () -> {
            if (number == waits && !guard.dead()) {
                quiet = guard.acts() ? 0 : quiet + hundredths;
                round();
            }
        }));
    }

    private void round() {
        while (!pipe.isEmpty()) {
            pipe.remove().run();
            quiet = 0;
        }
        long now = host.steered.now() / HUNDREDTH;
        boolean valid = now < times.freeze() || !world.keeps(Rule.THE_LAUNCHER_WATCHES_THE_DEADLINE);
        if (phase == Phase.HELD && valid) {
            quiet = 0;
            if (frozen && !removing) {
                world.reached(Moment.LAUNCHER_THAWS, host);
                alive.now(THREAD, this::thawNode);
            } else {
                await(frozen || now >= times.freeze() ? TICK : times.freeze() - now);
            }
            return;
        }
        await(phase == Phase.NONE ? IDLE : enforceExpiry(now));
        if (quiet >= STUCK) {
            world.note(host + ": its launcher finds the guard silent");
            host.killGuard();
        }
    }

    private void freezeNode() {
        frozen = true;
        host.kernel.freezeNode();
    }

    private void thawNode() {
        frozen = false;
        if (!world.keeps(Rule.THE_GUARD_HAS_ITS_OWN_FREEZER)) {
            host.kernel.open().forEach(host.kernel::thaw);
        }
        host.kernel.thawNode();
        wake();
    }

    /// @return how long to wait
    private long enforceExpiry(long now) {
        if (phase == Phase.HELD) {
            freezeNode();
            phase = Phase.EXPIRED;
            escalated = false;
            nextSweep = times.kill();
            quiet = 0;
            boolean late = now >= times.escalate();
            escalate = late ? now + times.window() : Math.max(times.escalate(), now + times.window() / 2);
            latest = late ? escalate + (times.window() + 1) / 2 : times.escalate() + times.window() / 2;
        }
        long due = verifying ? latest : escalate;
        boolean escalates = !escalated && now >= due;
        escalated |= escalates;
        List<EpochKey> killed = List.of();
        if (escalates && !verified || now >= nextSweep) {
            nextSweep = now + (verified ? IDLE : TICK);
            killed = enforceLimits(now, escalated && !verified);
        }
        if (escalates && !verified) {
            world.note(host + ": its guard is past the deadline; the launcher kills " + killed);
            startRemoval(killed);
        } else if (escalates && !host.kernel.addresses().isEmpty()) {
            startRemoval(List.of());
        }
        return verified && escalated && nextSweep - now > TICK
                ? Math.min(IDLE, nextSweep - now)
                : Math.min(until(nextSweep, now), until(due, now));
    }

    private static long until(long time, long now) {
        return time > now ? Math.min(TICK, time - now) : TICK;
    }

    private List<EpochKey> enforceLimits(long now, boolean unverified) {
        var killed = new ArrayList<EpochKey>();
        for (var of : host.kernel.open()) {
            var terms = host.run.suspendable.getOrDefault(of, GroupTerms.KILL_AT_EXPIRY);
            long end = times.kill() + Math.ceilDiv(terms.suspendLimitMillis(), 10);
            boolean withinLimit = terms.suspendLimitMillis() > 0
                    && (now < end || !world.keeps(Rule.THE_LAUNCHER_ENFORCES_THE_LIMITS));
            if (withinLimit && (!unverified || terms.fenced()) && !host.run.killed.contains(of)) {
                nextSweep = Math.min(nextSweep, Math.max(end, now + 1));
            } else {
                if (world.keeps(Rule.A_KILLED_GROUP_GETS_A_NEW_EPOCH)) {
                    host.run.killed.add(of);
                }
                host.killGroup(of);
                killed.add(of);
            }
        }
        return killed;
    }

    /// The launcher's child, which continues while the launcher stalls: first the cgroups, then the addresses.
    private void startRemoval(List<EpochKey> places) {
        var addresses = host.kernel.addresses();
        long number = ++removals;
        removing = true;
        host.later(world.dice.between(Timeline.MILLI, 5 * Timeline.MILLI), () -> removePlaces(places, REMOVAL_TRIES,
                () -> host.later(world.addressRemovalNanos(), () -> {
                    addresses.forEach(host.kernel::remove);
                    // The launcher remembers only its newest child.
                    removing &= number != removals;
                })));
    }

    private void removePlaces(List<EpochKey> places, int tries, Runnable then) {
        places.forEach(host.kernel::kill);
        var left = places.stream()
                .filter(of -> world.keeps(Rule.A_LATE_START_FINDS_NO_PLACE) && !host.kernel.removePlace(of)).toList();
        if (left.isEmpty() || tries == 1) {
            then.run();
        } else {
            host.later(50 * Timeline.MILLI, () -> removePlaces(left, tries - 1, then));
        }
    }
}
