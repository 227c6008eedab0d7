package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.placement.Shutdown;
import java.util.OptionalLong;

/// The thread of a daemon that shuts its node down gracefully: does what the real [Shutdown] decides.
final class DepartureTwin {
    private static final String THREAD = "departure";
    private static final long POLL = 200 * Timeline.MILLI;

    private final Host host;
    private final DaemonTwin daemon;
    private boolean begun;
    private boolean proposing;
    private OptionalLong stoppedAt = OptionalLong.empty();

    DepartureTwin(Host host, DaemonTwin daemon) {
        this.host = host;
        this.daemon = daemon;
    }

    /// The node holds a lease again, and removes the mark of its last shutdown.
    void back() {
        var state = daemon.replica.state();
        if (!begun && state.node(host.name).filter(node -> Shutdown.isMarked(state, node)).isPresent()) {
            propose(new Command.ResumeNode(host.name, Command.ResumeNode.Back.STAY));
            daemon.alive.after(THREAD, POLL, this::back);
        }
    }

    void begin(long withinMillis) {
        if (!begun) {
            begun = true;
            daemon.monitor.endsIn(withinMillis);
            round(host.clock.millis());
        }
    }

    private void round(long told) {
        long now = host.clock.millis();
        if (stoppedAt.isEmpty() && daemon.monitor.isBare()) {
            stoppedAt = OptionalLong.of(now);
        }
        var since = stoppedAt.isEmpty() ? stoppedAt : OptionalLong.of(now - stoppedAt.getAsLong());
        switch (Shutdown.next(daemon.replica.state(), host.name, now - told, since)) {
            case MARK -> drain(true);
            case GIVE_AWAY -> {
                drain(false);
                daemon.monitor.stopAll();
            }
            case STOP -> daemon.monitor.stopAll();
            case WAIT -> {
            }
            case END -> {
                daemon.line().ifPresent(to -> to.toGuard(to.guard::emptied));
                return;
            }
        }
        daemon.alive.after(THREAD, POLL, () -> round(told));
    }

    private void drain(boolean keepGroups) {
        propose(Command.DrainNode.forShutdown(daemon.replica.state(), host.name, keepGroups));
    }

    private void propose(Command command) {
        if (!proposing) {
            proposing = true;
            daemon.replica.propose(Proposal.of(command), _ -> proposing = false);
        }
    }
}
