package io.fci.guard;

import io.fci.guard.executor.ownership.DeadlineDemand;
import io.fci.guard.host.Gate;
import io.fci.guard.protocol.Profile;
import java.util.function.IntSupplier;

/// Passes the lease's deadlines to the launcher and the gate. A node without an open epoch has nothing to stop, so it
/// wakes them less often. Used by the lease thread only; never blocks.
public final class DeadlineRelay {
    /// The lines of [LauncherLine] that the relay sends.
    public interface Launcher {
        void heldUntil(long deadlineNanos);

        void emptyUntil(long deadlineNanos);

        /// @return false if the line was not sent
        boolean tighten(long deadlineNanos);

        void verifyingFreeze();

        void freezeVerified();
    }

    private static final long RELAXED_INTERVAL_NANOS = 1_000_000_000;
    /// Outlasts the interval, so that a relaxed deadline passes only if the guard hangs.
    private static final long RELAXED_MARGIN_NANOS = 2 * RELAXED_INTERVAL_NANOS;
    private static final long NONE = Long.MIN_VALUE;

    private final Launcher launcher;
    private final Gate gate;
    private final DeadlineDemand demand;
    private final IntSupplier openEpochs;
    /// The gate stays open on an empty node, so that the first address does not wait for it.
    private final long gateIntervalNanos;
    private long deadline = NONE;
    private long sentDeadline = NONE;
    private long gateDeadline = NONE;
    private long sentGateDeadline = NONE;

    public DeadlineRelay(Launcher launcher, Gate gate, DeadlineDemand demand, IntSupplier openEpochs, Profile profile) {
        this.openEpochs = openEpochs;
        this.launcher = launcher;
        this.gate = gate;
        this.demand = demand;
        this.gateIntervalNanos = profile.leaseNanos() / 3;
    }

    /// @param held false during a suspension
    public void endAt(long nanos, boolean held) {
        deadline = nanos;
        if (demand.isRelaxed()) {
            if (!held) {
                enforce();
            } else if (nanos - sentDeadline >= RELAXED_INTERVAL_NANOS) {
                sendRelaxed();
            }
        } else if (held && demand.tryRelax(openEpochs)) {
            sendRelaxed();
        } else {
            launcher.heldUntil(nanos);
        }
    }

    private void sendRelaxed() {
        sentDeadline = deadline;
        launcher.emptyUntil(deadline + RELAXED_MARGIN_NANOS);
    }

    public void openGateUntil(long nanos) {
        gateDeadline = nanos;
        if (!demand.isRelaxed() || nanos < sentGateDeadline || nanos >= sentGateDeadline + gateIntervalNanos) {
            sendToGate();
        }
    }

    private void sendToGate() {
        sentGateDeadline = gateDeadline;
        gate.openUntil(gateDeadline);
    }

    public void closeGate() {
        gateDeadline = NONE;
        sentGateDeadline = NONE;
        gate.close();
    }

    public void verifyingFreeze() {
        enforce();
        launcher.verifyingFreeze();
    }

    public void freezeVerified() {
        enforce();
        launcher.freezeVerified();
    }

    /// Called in every round.
    public void serveDemand() {
        if (demand.isAwaited()) {
            enforce();
        }
    }

    /// Makes the deadlines exact. Must precede every other line to the launcher, which a later deadline would undo.
    public void enforce() {
        if (!demand.isRelaxed() || !launcher.tighten(deadline)) {
            return;
        }
        if (gateDeadline != sentGateDeadline) {
            sendToGate();
        }
        demand.enforced();
    }
}
