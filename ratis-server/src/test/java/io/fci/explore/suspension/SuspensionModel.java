package io.fci.explore.suspension;

import static io.fci.explore.suspension.LeaseProtocol.NOW;
import static io.fci.explore.suspension.LeaseProtocol.PROFILE;
import static io.fci.explore.suspension.LeaseProtocol.TICK;
import static io.fci.explore.suspension.SuspensionWorld.NEVER;

import io.fci.explore.suspension.LeaseProtocol.Voter;
import io.fci.explore.suspension.SuspensionScope.Option;
import io.fci.explore.suspension.SuspensionWorld.Fact;
import io.fci.guard.lease.Holder;
import io.fci.guard.lease.LeaseState;
import io.fci.guard.protocol.Datagram;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;

/// The steps and invariants of the search. Any step may come late or never, except that the guard or the launcher acts
/// by the deadline plus M.
final class SuspensionModel {
    private static final int MAX_STOPPED_TICKS = 4;
    /// The latest deadline that has passed.
    private static final long PASSED = NOW - 2 * TICK + PROFILE.leaseNanos();

    private final SuspensionScope scope;
    private final SlowExitSteps slowExit;
    private final ParkingSteps parking;
    /// Few lease states occur in many worlds, so each is normalised once and shared. Its text is the key, because the
    /// hash codes of times that differ by whole ticks collide.
    private final Map<String, LeaseProtocol> leases = new HashMap<>();
    private final Map<LeaseProtocol, Map<String, LeaseProtocol>> successors = new IdentityHashMap<>();

    SuspensionModel(SuspensionScope scope) {
        this.scope = scope;
        this.slowExit = new SlowExitSteps(scope);
        this.parking = new ParkingSteps(scope);
    }

    private LeaseProtocol shared(LeaseProtocol lease) {
        var normal = lease.normalised(!scope.has(SuspensionRule.S13_RESUME_ONLY_BEFORE_THE_NEW_DEADLINE));
        return leases.computeIfAbsent(normal.toString(), _ -> normal);
    }

    SuspensionWorld first() {
        return new SuspensionWorld(shared(LeaseProtocol.held()), 0, NOW + PROFILE.leaseNanos(), 0, 0, NEVER)
                .set(Fact.ALIVE)
                .set(Fact.MOUNTED, scope.is(Option.FENCED));
    }

    Optional<String> violation(SuspensionWorld w) {
        boolean waits = scope.is(Option.FENCED) && !w.is(Fact.STOP_PROVEN)
                && !(w.is(Fact.POLICY_WEAKENED) && !scope.has(SuspensionRule.S4_POLICY_OF_THE_EPOCH));
        boolean successor = w.is(Fact.RECOVERED) || w.is(Fact.SUCCEEDED) || w.is(Fact.DECLARED_LOST) && !waits;
        if (successor && w.runs() && !w.is(Fact.DEMOTED) && !(w.is(Fact.DECEIVED) && !scope.is(Option.NO_EXCUSE))) {
            return Optional.of("the group runs on a after its successor has started");
        }
        if (successor && w.is(Fact.MOUNTED)) {
            return Optional.of("the successor starts beside the mount on a");
        }
        return w.is(Fact.WAS_KILLED) && w.is(Fact.ALIVE)
                ? Optional.of("a killed group runs again under the same epoch")
                : slowExit.violation(w, successor);
    }

    /// All deadlines that lie more than M in the past behave alike.
    static long capped(long deadline) {
        return Math.max(deadline, PASSED - TICK);
    }

    void steps(SuspensionWorld w, BiConsumer<String, SuspensionWorld> sink) {
        BiConsumer<String, SuspensionWorld> out = (text, next) -> sink.accept(text, normalised(w, text, next));
        time(w, out);
        leaseThread(w, out);
        executor(w, out);
        launcher(w, out);
        w.lease().voters().forEach(voter -> voter(w, voter, out));
        log(w, out);
        slowExit.steps(w, out);
        parking.steps(w, out);
    }

    /// @param step with the lease state before it, it determines the next one
    private SuspensionWorld normalised(SuspensionWorld before, String step, SuspensionWorld w) {
        var lease = successors.computeIfAbsent(before.lease(), _ -> new HashMap<>()).computeIfAbsent(step,
                _ -> shared(w.lease()));
        // A lease that has expired on the owner's own clock deceives nobody after M.
        boolean deceived = w.is(Fact.DECEIVED) && lease.holder().deadline().orElse(0) >= PASSED;
        return w.with(lease).withLauncherDeadline(capped(w.launcherDeadline())).set(Fact.DECEIVED, deceived)
                .set(Fact.PAST_LIMIT, w.is(Fact.PAST_LIMIT) && lease.holder().state() == LeaseState.SUSPENDED)
                .withClock(w.stops(), w.hidden(), w.stoppedAt() < NOW - TICK ? NEVER : w.stoppedAt());
    }

    private void time(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        var holder = w.lease().holder();
        boolean guardActed = holder.state() == LeaseState.ENDED || holder.state() == LeaseState.SUSPENDED
                && (w.is(Fact.GUARD_FROZE) || !w.is(Fact.ALIVE));
        boolean guardDue = !guardActed && holder.deadline().getAsLong() <= NOW;
        boolean launcherActed = !w.mayHaveProcess() || w.is(Fact.LAUNCHER_FROZE) && !w.is(Fact.LAUNCHER_THAWS);
        // A launcher with a later deadline does its duty by doing nothing.
        boolean launcherDue = !launcherActed && w.launcherDeadline() <= NOW;
        if (!(guardDue && launcherDue) && !slowExit.mustReset(w) || scope.is(Option.BOTH_HANG)) {
            var lease = w.lease().tick(true);
            out.accept(isBusy(w) ? "a tick passes without a renewal" : "a tick passes",
                    w.with(isBusy(w) ? lease : lease.renewed())
                            .withLauncherDeadline(w.launcherDeadline() - TICK)
                            .withClock(w.stops(), w.hidden(), w.stoppedAt() - TICK));
        }
        if (scope.is(Option.CLOCK_STOPS) && w.stops() < MAX_STOPPED_TICKS) {
            out.accept("a tick passes while a and its clock are stopped",
                    w.with(w.lease().tick(false)).withClock(w.stops() + 1, w.hidden() + 1, NOW).set(Fact.DECEIVED));
        }
    }

    /// The lease thread does nothing else between its check and its thaw.
    private boolean isBusy(SuspensionWorld w) {
        return w.is(Fact.GUARD_THAWS) && scope.has(SuspensionRule.S2_LEASE_THREAD_THAWS);
    }

    private void leaseThread(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        var holder = w.lease().holder();
        if (w.is(Fact.GUARD_THAWS)) {
            out.accept("the guard thaws", thaw(w.unset(Fact.GUARD_THAWS), Fact.GUARD_FROZE));
        }
        if (isBusy(w) || !holder.renewing()) {
            return;
        }
        if (w.is(Fact.GUARD_FROZE) && w.is(Fact.ALIVE) && !w.is(Fact.PARKED)
                && holder.valid(holder.incarnation(), NOW)) {
            out.accept("the guard finds its lease valid and decides to thaw", w.set(Fact.GUARD_THAWS));
        }
        if (holder.deadline().getAsLong() <= NOW) {
            out.accept("the guard acts on the expiry", expire(w));
        }
        if (holder.state() == LeaseState.SUSPENDED && hasLimits()) {
            out.accept("the guard kills the group at its limit", kill(w));
            out.accept("the guard ends the incarnation", kill(w).with(w.lease().with(holder.end())));
            if (!scope.has(SuspensionRule.S8_KILL_WITHOUT_THAW)) {
                out.accept("the guard thaws the group to stop it gracefully", thaw(w, Fact.GUARD_FROZE));
            }
        }
        for (var voter : w.lease().voters()) {
            voter.reply().ifPresent(reply -> out.accept(
                    "the guard reads the " + (reply instanceof Datagram.Ack ? "ACK" : "REFUSED") + " of "
                            + voter.name(),
                    read(w, voter.name(), reply)));
        }
    }

    /// A kill only shortens what a stopped clock can do, so those large scopes go without limits.
    private boolean hasLimits() {
        return !scope.is(Option.CLOCK_STOPS);
    }

    private SuspensionWorld expire(SuspensionWorld w) {
        var suspended = w.with(w.lease().with(w.lease().holder().suspend()));
        return scope.is(Option.NOT_SUSPENDABLE) ? kill(suspended) : suspended.set(Fact.GUARD_FROZE);
    }

    private SuspensionWorld kill(SuspensionWorld w) {
        return slowExit.killed(w, w.unset(Fact.ALIVE).set(Fact.WAS_KILLED).set(Fact.EPOCH_CLOSED,
                w.is(Fact.EPOCH_CLOSED) || scope.has(SuspensionRule.S9_KILL_CLOSES_THE_EPOCH)), true);
    }

    private SuspensionWorld thaw(SuspensionWorld w, Fact freezer) {
        return scope.has(SuspensionRule.S2_TWO_FREEZERS)
                ? w.unset(freezer)
                : w.unset(Fact.GUARD_FROZE).unset(Fact.LAUNCHER_FROZE);
    }

    private SuspensionWorld read(SuspensionWorld w, String from, Datagram.Answer reply) {
        var lease = w.lease();
        if (scope.is(Option.CLOCK_STOPS)) {
            var lost = lease.clocks().stoodStillNanos(NOW, from, reply);
            if (lost.isPresent()) {
                return detect(w, Math.toIntExact(Math.ceilDiv(lost.getAsLong(), TICK)));
            }
            lease = lease.with(lease.clocks().read(NOW, from, reply));
        }
        if (!(reply instanceof Datagram.Ack ack)) {
            return w.with(lease);
        }
        var before = lease.holder();
        var after = before.acknowledged(NOW, from, ack);
        if (!scope.has(SuspensionRule.S13_RESUME_ONLY_BEFORE_THE_NEW_DEADLINE)
                && after.state() == LeaseState.SUSPENDED) {
            after = withDeadline(after, LeaseState.HELD, NOW + PROFILE.leaseNanos());
        }
        var next = w.with(lease.with(after));
        return after.deadline().equals(before.deadline())
                ? next
                : next.withLauncherDeadline(after.deadline().getAsLong()).set(Fact.DECEIVED,
                        ack.sentNanos() <= w.stoppedAt());
    }

    /// A reply gives a lower bound of the lost time, which is rounded to whole ticks here.
    private SuspensionWorld detect(SuspensionWorld w, int ticks) {
        var before = w.lease().holder();
        var holder = before.clockStopped(ticks * TICK);
        long deadline = holder.deadline().getAsLong();
        if (!scope.has(SuspensionRule.S7_ONLY_LATER_RENEWALS)) {
            holder = withDeadline(before, LeaseState.SUSPENDED, deadline);
        }
        int hidden = Math.max(0, w.hidden() - ticks);
        boolean suspendable = !scope.is(Option.NOT_SUSPENDABLE);
        var next = w.with(w.lease().with(holder).with(w.lease().clocks().correctedBy(ticks * TICK)).renewed())
                .withClock(w.stops(), hidden, NEVER)
                .set(Fact.DECEIVED, w.is(Fact.DECEIVED) && !suspendable && hidden > 0);
        if (scope.has(SuspensionRule.S7_LAUNCHER_GETS_THE_EARLIER_DEADLINE)) {
            next = next.withLauncherDeadline(deadline);
        }
        if (deadline <= NOW) {
            return expire(next);
        }
        return suspendable && scope.has(SuspensionRule.S7_FREEZE_AT_DETECTION) ? next.set(Fact.GUARD_FROZE) : next;
    }

    private static Holder withDeadline(Holder holder, LeaseState state, long deadline) {
        return LeaseProtocol.changed(holder, state, holder.seq(), holder.sent(), holder.acked(),
                OptionalLong.of(deadline));
    }

    private void executor(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        var holder = w.lease().holder();
        if (w.is(Fact.ALIVE)) {
            return;
        }
        if (holder.valid(holder.incarnation(), NOW) && !w.is(Fact.EPOCH_CLOSED)) {
            out.accept("a restarts the process", w.set(Fact.ALIVE));
        }
        out.accept("a unmounts", w.unset(Fact.MOUNTED));
    }

    private void launcher(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        if (w.is(Fact.LAUNCHER_THAWS)) {
            out.accept("the launcher thaws", thaw(w.unset(Fact.LAUNCHER_THAWS), Fact.LAUNCHER_FROZE));
        } else if (w.is(Fact.LAUNCHER_KILLS)) {
            out.accept("the launcher kills",
                    slowExit.killed(w, w.unset(Fact.LAUNCHER_KILLS).unset(Fact.ALIVE).set(Fact.WAS_KILLED), false));
        } else if (!w.is(Fact.LAUNCHER_FROZE)) {
            // Its clock is slewed, so it may act a tick early.
            if (w.launcherDeadline() <= NOW + TICK) {
                out.accept("the launcher freezes", w.set(Fact.LAUNCHER_FROZE));
            }
        } else {
            if (NOW < w.launcherDeadline() || !scope.has(SuspensionRule.S2_LAUNCHER_CHECKS_ITS_DEADLINE)) {
                out.accept("the launcher decides to thaw", w.set(Fact.LAUNCHER_THAWS));
            }
            if (w.launcherDeadline() <= NOW && w.is(Fact.ALIVE) && hasLimits()) {
                out.accept("the launcher decides to kill", w.set(Fact.LAUNCHER_KILLS).set(Fact.EPOCH_CLOSED,
                        scope.has(SuspensionRule.S9_LAUNCHER_RECORDS_ITS_KILL)));
            }
        }
    }

    private void voter(SuspensionWorld w, Voter voter, BiConsumer<String, SuspensionWorld> out) {
        var lease = w.lease();
        // One reachable voter makes a quorum, and two clocks to compare would multiply the states.
        boolean reachable = !scope.is(Option.CLOCK_STOPS) || voter.name().equals("b");
        for (var renewal : reachable ? lease.renewals() : List.<Datagram.Renew>of()) {
            out.accept(
                    voter.name() + " answers the renewal with " + (lease.holder().seq() - renewal.seq())
                            + " newer ones",
                    w.with(lease.with(voter.hears(renewal))));
        }
        out.accept(voter.name() + " is asked about a",
                w.with(lease.with(voter.asked(scope.has(SuspensionRule.S10_REFUSAL_IS_PERMANENT)))));
        if (scope.is(Option.RESTARTS)) {
            var fresh = Voter.started(voter.name(), w.is(Fact.DECLARED_LOST));
            out.accept(voter.name() + (w.is(Fact.DECLARED_LOST) ? " restarts after the loss" : " restarts"),
                    w.with(lease.with(new Voter(
                            voter.name(), fresh.acceptor(),
                            voter.attested() && !scope.has(SuspensionRule.S10_RESTART_VOIDS_ATTESTATION),
                            voter.reply()))));
        }
    }

    private void log(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        var holder = w.lease().holder();
        boolean suspended = holder.state() == LeaseState.SUSPENDED && w.is(Fact.GUARD_FROZE);
        boolean ended = holder.state() == LeaseState.ENDED;
        if ((ended || suspended && !scope.has(SuspensionRule.S3_DEAD_IS_FINAL)) && slowExit.provesStop(w)
                && !(w.is(Fact.MOUNTED) && scope.has(SuspensionRule.S3_DEAD_NEEDS_THE_UNMOUNT))) {
            out.accept("a sends DEAD", w.set(Fact.DEAD_SENT));
        }
        if (w.is(Fact.DEAD_SENT)) {
            out.accept("committed: a is lost, by its DEAD", w.set(Fact.DECLARED_LOST).set(Fact.STOP_PROVEN));
        }
        if (w.lease().voters().stream().allMatch(Voter::attested)) {
            out.accept("committed: a is lost, attested by b and c", w.set(Fact.DECLARED_LOST));
        }
        if (scope.is(Option.FENCED)) {
            out.accept("committed: the policy becomes lease, and a does not learn it", w.set(Fact.POLICY_WEAKENED));
        } else if (ended && (!scope.is(Option.SLOW_EXIT) || w.launcherDeadline() < PASSED)
                || suspended && !scope.has(SuspensionRule.S10_RECOVERY_WAITS_FOR_THE_LIMIT)) {
            // A recovery also waits for the reaction time, which matters only if the kill is not instant.
            out.accept("a recovered cluster starts the group", w.set(Fact.RECOVERED));
        }
    }
}
