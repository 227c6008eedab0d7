package io.fci.explore.membership;

import static io.fci.explore.membership.GuardDriver.LEASE_TICKS;
import static io.fci.explore.membership.GuardDriver.PROFILE;
import static io.fci.explore.membership.GuardDriver.TICK_NANOS;
import static io.fci.explore.membership.MembershipScope.HOLDER;

import io.fci.guard.lease.Acceptor;
import io.fci.guard.lease.LeaseKeeper;
import io.fci.guard.lease.LeaseState;
import io.fci.guard.lease.VoterTransition;
import io.fci.guard.protocol.GuardRoster;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;

/// All that decides how a guard treats the holder's lease from now on, with ages instead of times. The search takes two
/// guards with equal summaries for the same, so new state in [LeaseKeeper] that affects leases must be added here.
///
/// @param justPromoted it has become a voter in this tick, and attests nothing yet
/// @param watch its memory of the holder; `processedNanos` is the age, which stops growing when the wait is over
/// @param lease only for the holder
record GuardSummary(long revision, long acceptorIncarnation, boolean voter, boolean justPromoted,
        Optional<Acceptor.Watch> watch, Optional<OwnLease> lease) {
    /// The lease rests on the voters of this version.
    record Report(long incarnation, long version) {}

    /// @param remainingNanos until the deadline; positive while the lease is valid
    /// @param ackAges of the acknowledgements that can still count
    /// @param renewedLastTick a delayed acknowledgement has a renewal to match
    /// @param reports all of this incarnation; the daemon may propose each at any later time
    record OwnLease(GuardRoster roster, LeaseState phase, long incarnation, long remainingNanos,
            SortedSet<String> counted,
            SortedSet<String> recipients, VoterTransition transition, Map<String, Long> ackAges,
            boolean renewedLastTick, int ticksAsking,
            List<Report> reports) {
        boolean renewing() {
            return phase == LeaseState.ACQUIRING || phase.hasGroups();
        }

        boolean valid() {
            return phase == LeaseState.HELD && remainingNanos > 0;
        }
    }

    static GuardSummary ofAcceptor(LeaseKeeper keeper, long now, String name) {
        return new GuardSummary(keeper.roster().revision(), keeper.acceptor().acceptorIncarnation(),
                keeper.roster().voters().contains(name), keeper.acceptor().resumedNanos() == now,
                watch(keeper, now, LEASE_TICKS * TICK_NANOS), Optional.empty());
    }

    /// Nobody asks the holder about itself, so the age of its own watch does not matter.
    static GuardSummary ofHolder(LeaseKeeper keeper, long now, int ticksSinceAdoption, List<Report> reports) {
        var holder = keeper.holder();
        var ages = new TreeMap<String, Long>();
        holder.acked().forEach((acceptor, sent) -> ages.put(acceptor, now - sent));
        ages.values().removeIf(age -> age >= PROFILE.leaseNanos() || !holder.renewing());
        var lease = new OwnLease(keeper.roster(), holder.state(), holder.incarnation(),
                Math.max(0, holder.deadline().orElse(now) - now),
                holder.acceptors(), holder.recipients(), holder.transition(), ages,
                holder.renewing() && holder.sent().contains(now - TICK_NANOS),
                holder.state() == LeaseState.ACQUIRING ? ticksSinceAdoption : 0, List.copyOf(reports));
        return new GuardSummary(keeper.roster().revision(), keeper.acceptor().acceptorIncarnation(), false, false,
                watch(keeper, now, 0), Optional.of(lease));
    }

    private static Optional<Acceptor.Watch> watch(LeaseKeeper keeper, long now, long maxAge) {
        return Optional.ofNullable(keeper.acceptor().watches().get(HOLDER))
                .map(watch -> new Acceptor.Watch(watch.incarnation(),
                        watch.over() ? 0 : Math.min(maxAge, now - watch.processedNanos()), Optional.empty(),
                        watch.over(),
                        watch.refused()));
    }
}
