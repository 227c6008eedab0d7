package io.fci.server;

import io.fci.cluster.liveness.GroupHandoverExecutor;
import io.fci.cluster.liveness.Losses;
import io.fci.consensus.DiskStallListener;
import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.liveness.GroupHandoverPlanner.Epoch;
import io.fci.core.state.GroupName;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.core.state.StopReason;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.protocol.ToGuard;
import io.fci.node.DiskStallReporter;
import io.fci.node.NodeLife;
import io.fci.time.Clock;
import io.fci.transport.guard.Hands;
import java.time.Duration;

/// Connects the guard's reports about leases and daemons, and the stalls of the log's disk, to the parts that act on them.
final class LivenessWiring implements DiskStallListener {
    private final Hands guard;
    private final NodeLife life;
    private final DiskStallReporter stalls;

    LivenessWiring(NodeName self, GuardNews news, Hands guard, Journal journal, NodeLife life, Losses losses,
            Clock clock) {
        this.guard = guard;
        this.life = life;
        this.stalls = new DiskStallReporter(self, journal, clock);
        news.onQuiet(stalls::poll);
        connectOwnLease(news, losses);
        connectHandover(news, new GroupHandoverExecutor(journal, this::askForGroup, clock));
        news.on(ToDaemon.RefusedBy.class, m -> life.refusedBy(new NodeName(m.acceptor()), m.incarnation()));
        news.on(ToDaemon.TeardownBlocked.class, m -> life.teardownBlocked(m.reason()));
        news.on(ToDaemon.ShutDown.class, _ -> life.shuttingDown());
        life.onReplacement(why -> guard.tell(new ToGuard.GiveUp(LeaseLossReason.REFUSED_BY_VOTER, why)));
    }

    static LossReason reason(LeaseLossReason reason) {
        return LossReason.valueOf(reason.name());
    }

    private void connectOwnLease(GuardNews news, Losses losses) {
        news.on(ToDaemon.Suspended.class, m -> {
            life.suspended();
            losses.ownLeaseExpired(reason(m.reason()));
            losses.ownLeaseSuspended(m.incarnation(), m.elapsedMillis());
        });
        news.on(ToDaemon.Resumed.class, _ -> {
            life.resumed();
            losses.ownLeaseHeld();
        });
        news.on(ToDaemon.LeaseLost.class, m -> losses.ownLeaseExpired(reason(m.reason())));
        news.on(ToDaemon.LeaseHeld.class, _ -> losses.ownLeaseHeld());
    }

    private static void connectHandover(GuardNews news, GroupHandoverExecutor handover) {
        news.on(ToDaemon.Unattended.class, m -> handover.unattended(
                new Command.ReportUnattended(new NodeName(m.node()), m.incarnation(), reason(m.reason()), m.why())));
        news.on(ToDaemon.Released.class, m -> handover.released(new Epoch(new NodeName(m.node()),
                m.group().incarnation(), new GroupName(m.group().group()), m.group().epoch()),
                StopReason.valueOf(m.reason().name())));
    }

    private void askForGroup(Epoch epoch) {
        guard.tell(new ToGuard.HandOver(epoch.node().value(),
                new Claim(epoch.incarnation(), epoch.group().value(), epoch.epoch())));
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
    public void recovered(Duration duration, String directory, boolean alone) {
        if (alone) {
            guard.tell(new ToGuard.Available());
        } else {
            stalls.recovered(duration, directory);
        }
        life.diskStalled(false);
    }
}
