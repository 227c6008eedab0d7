package io.fci.server;

import io.fci.cluster.liveness.Losses;
import io.fci.consensus.DiskStallListener;
import io.fci.consensus.Journal;
import io.fci.core.state.NodeName;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToGuard;
import io.fci.node.NodeLife;
import io.fci.time.Clock;
import io.fci.transport.guard.Hands;
import java.time.Duration;

/// Connects the guard's reports about leases and daemons, and the stalls of the log's disk, to the parts that act on them.
final class LivenessWiring implements DiskStallListener {
    private final Hands guard;
    private final NodeLife life;

    LivenessWiring(NodeName self, GuardNews news, Hands guard, Journal journal, NodeLife life, Losses losses,
            Clock clock) {
        this.guard = guard;
        this.life = life;
    }

    @Override
    public void stalled() {
        life.diskStalled(true);
    }

    @Override
    public void stalledAlone(String why) {
        guard.unavailable(LeaseLossReason.LOG_DISK_STALLED, why);
    }

    @Override
    public void recovered(Duration duration, boolean alone) {
        if (alone) {
            guard.tell(new ToGuard.Available());
        }
        life.diskStalled(false);
    }
}
