package io.fci.explore.suspension;

import static io.fci.explore.suspension.LeaseProtocol.NOW;

import io.fci.explore.suspension.SuspensionScope.Option;
import io.fci.explore.suspension.SuspensionWorld.Fact;
import java.util.Optional;
import java.util.function.BiConsumer;

/// Rules A1 to A6: a killed group takes any time to exit, a system call may outlast the freeze and the kill, and a
/// start may outlast the kill.
record SlowExitSteps(SuspensionScope scope) {
    Optional<String> violation(SuspensionWorld w, boolean successor) {
        if (successor && w.is(Fact.IN_SYSTEM_CALL) && !scope.is(Option.FENCED)) {
            return Optional.of("a system call on a can complete after its successor has started");
        }
        if (successor && w.is(Fact.EXITING) && scope.is(Option.FENCED)) {
            return Optional.of("a fenced successor starts before the group on a has exited");
        }
        return Optional.of("a resets itself although its group cannot act").filter(_ -> w.is(Fact.NEEDLESS_RESET));
    }

    /// Whether a's own deadline for a reset has come: by a self-fence, or by a watchdog that it no longer feeds.
    boolean mustReset(SuspensionWorld w) {
        return scope.is(Option.SLOW_EXIT) && !scope.is(Option.FENCED) && w.launcherDeadline() <= NOW
                && scope.has(SuspensionRule.A6_RESET_UNLESS_QUIET) && !isQuiet(w);
    }

    private boolean isQuiet(SuspensionWorld w) {
        if (w.is(Fact.EXITING) && !scope.has(SuspensionRule.A3_QUIET_IS_ENOUGH)) {
            return false;
        }
        return !w.is(Fact.IN_SYSTEM_CALL)
                || w.is(Fact.EXITING) && !scope.has(SuspensionRule.A2_A_PENDING_KILL_IS_NOT_QUIET);
    }

    SuspensionWorld killed(SuspensionWorld before, SuspensionWorld after, boolean byGuard) {
        if (!scope.is(Option.SLOW_EXIT)) {
            return after;
        }
        var exiting = after.set(Fact.EXITING, before.is(Fact.ALIVE) || before.is(Fact.EXITING));
        return byGuard && scope.has(SuspensionRule.A1_FREEZE_BEFORE_THE_KILL) ? exiting.set(Fact.GUARD_FROZE) : exiting;
    }

    boolean provesStop(SuspensionWorld w) {
        return !w.is(Fact.EXITING) || !scope.has(SuspensionRule.A4_PROOFS_NEED_THE_EXIT);
    }

    void steps(SuspensionWorld w, BiConsumer<String, SuspensionWorld> out) {
        if (!scope.is(Option.SLOW_EXIT)) {
            return;
        }
        var holder = w.lease().holder();
        if (w.runs() && w.is(Fact.ALIVE)) {
            out.accept("a thread blocks in a system call", w.set(Fact.IN_SYSTEM_CALL));
        }
        if (w.is(Fact.IN_SYSTEM_CALL)) {
            out.accept("the system call completes", w.unset(Fact.IN_SYSTEM_CALL));
        }
        if (w.is(Fact.ALIVE) && holder.valid(holder.incarnation(), NOW)) {
            out.accept("the guard authorises another start", w.set(Fact.STARTING));
        }
        if (w.is(Fact.STARTING) && w.is(Fact.EXITING)) {
            out.accept("the start joins the killed group", w.unset(Fact.STARTING).set(Fact.STARTED_LATE));
        }
        if (w.is(Fact.EXITING) && !w.is(Fact.IN_SYSTEM_CALL)) {
            out.accept("the killed tasks exit, and their cgroup is removed", empty(w));
        }
        if (mustReset(w)) {
            out.accept("a resets itself", empty(w).unset(Fact.ALIVE).unset(Fact.IN_SYSTEM_CALL).set(Fact.EPOCH_CLOSED)
                    .set(Fact.NEEDLESS_RESET, !w.is(Fact.IN_SYSTEM_CALL)));
        }
    }

    private static SuspensionWorld empty(SuspensionWorld w) {
        return w.unset(Fact.EXITING).unset(Fact.STARTING).unset(Fact.STARTED_LATE);
    }
}
