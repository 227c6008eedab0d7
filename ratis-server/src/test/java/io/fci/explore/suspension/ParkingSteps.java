package io.fci.explore.suspension;

import static io.fci.explore.suspension.LeaseProtocol.NOW;

import io.fci.explore.suspension.SuspensionScope.Option;
import io.fci.explore.suspension.SuspensionWorld.Fact;
import io.fci.guard.lease.LeaseState;
import java.util.function.BiConsumer;

/// Rules B1 to B3: the group is a primary copy, which outlasts the roster's limit and its own role.
record ParkingSteps(SuspensionScope scope) {
    void steps(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        if (!scope.is(Option.COPY)) {
            return;
        }
        var holder = w.lease().holder();
        if (holder.state() == LeaseState.SUSPENDED && w.is(Fact.GUARD_FROZE) && !w.is(Fact.GUARD_THAWS)) {
            // The limit is longer than any acknowledgement or confirmation stays valid.
            if (holder.deadline().getAsLong() < NOW
                    && w.lease().voters().stream().allMatch(it -> it.reply().isEmpty())) {
                out.accept("the roster's limit passes, and the role ends",
                        w.set(Fact.PAST_LIMIT).set(Fact.ROLE_ENDED).set(Fact.PARKED, scope.has(SuspensionRule.B2_PARK))
                                .set(Fact.CONFIRMED,
                                        w.is(Fact.CONFIRMED) && !scope.has(SuspensionRule.B2_A_CONFIRMATION_EXPIRES)));
            }
            if (w.is(Fact.PAST_LIMIT)) {
                out.accept("a recovered cluster promotes another copy", w.set(Fact.RECOVERED));
            }
        }
        if (w.is(Fact.PARKED) && holder.valid(holder.incarnation(), NOW)) {
            // The former log does not resume after a recovery.
            if (!w.is(Fact.RECOVERED) && !w.is(Fact.DECLARED_LOST)) {
                out.accept("the daemon reads that its incarnation is current", w.set(Fact.CONFIRMED));
            }
            if (w.is(Fact.CONFIRMED)) {
                out.accept("the guard unparks", w.unset(Fact.PARKED).unset(Fact.CONFIRMED));
            }
        }
        if (w.is(Fact.ROLE_ENDED) && w.runs()) {
            out.accept("the copy is demoted", w.set(Fact.DEMOTED));
        }
        if (w.is(Fact.ROLE_ENDED) && w.is(Fact.ALIVE) && !w.is(Fact.DEMOTED)
                && !scope.has(SuspensionRule.B3_WAIT_FOR_THE_DEMOTION)) {
            out.accept("committed: another copy is promoted", w.set(Fact.SUCCEEDED));
        }
    }
}
