package io.fci.sim;

import io.fci.guard.executor.suspension.TeardownSequence;
import io.fci.guard.host.GroupEpoch;
import io.fci.guard.lease.MachineEvent;

/// Runs the real [TeardownSequence] in place of `TeardownWorker`'s thread.
///
/// @param cleared runs when no process, cgroup or address is left
record TeardownTwin(World world, Host host, GuardTwin guard, Runnable cleared) implements TeardownSequence.Listener {
    private static final String THREAD = "hands";

    void start() {
        guard.alive.after(THREAD, world.dice.delay(200 * Timeline.MICRO, 3 * Timeline.MILLI),
                () -> step(new TeardownSequence(guard.hands.suspension.teardownParts(), host.profile.reactionNanos(),
                        this)));
    }

    private void step(TeardownSequence teardown) {
        long pause = 500 * Timeline.MICRO;
        if (guard.hands.isAdding()) {
            // The real worker kills before it waits for the thread that adds an address.
            guard.hands.stops.killAll();
        } else {
            pause = teardown.step();
        }
        if (pause == TeardownSequence.DONE) {
            cleared.run();
        } else {
            guard.alive.after(THREAD, pause, () -> step(teardown));
        }
    }

    @Override
    public void stepFinished(String name) {
        // Durations are not modelled.
    }

    @Override
    public void harmless(boolean harmless) {
        if (harmless) {
            world.oracle.suspension.harmless(host, guard.hands.authority.epochs().all());
        }
        guard.report(new MachineEvent.TeardownHarmless(harmless));
    }

    @Override
    public void ownershipEnded(GroupEpoch of) {
        // Lease files are not modelled.
    }

    @Override
    public void blocked(String reason) {
        guard.report(new MachineEvent.TeardownBlocked(reason));
    }

    @Override
    public void overdue(String reason) {
        world.note(host + ": its incarnation " + reason);
        world.oracle.suspension.missedReaction(host, guard.hands.authority.epochs().all());
    }

    @Override
    public void fence(String problem) {
        overdue(problem);
        host.fence();
    }
}
