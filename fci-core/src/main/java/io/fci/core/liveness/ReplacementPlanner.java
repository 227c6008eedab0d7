package io.fci.core.liveness;

import io.fci.core.command.Command;
import io.fci.core.placement.Placement;
import io.fci.core.placement.Shutdown;
import io.fci.core.placement.StartOrder;
import io.fci.core.state.Drain;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Life;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.PauseState.Paused;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;

/// Decides when this node replaces an incarnation that one voter refuses while a quorum still acknowledges it. A refusal
/// is permanent, so until then the lease survives one failure fewer.
///
/// The node drains itself as for a shutdown, ends the empty incarnation and rejoins. It only warns while it has a group
/// that no other node can take. Times are milliseconds of a monotonic clock.
public final class ReplacementPlanner {
    /// The guard repeats its report. It stops when the voter was restarted or demoted.
    static final long FRESH_MILLIS = 5_000;
    static final long REPEAT_MILLIS = 1_000;
    static final long AFTER_FAILURE_MILLIS = 600_000;

    private final NodeName self;
    private Optional<Refusal> refusal = Optional.empty();
    /// The incarnation for which this planner has asked for a drain; 0: none.
    private long draining;
    private long notBefore = Long.MIN_VALUE;
    private long drainNotBefore = Long.MIN_VALUE;
    private boolean shuttingDown;

    private record Refusal(NodeName voter, long incarnation, long heardAt) {
        String reason() {
            return "voter " + voter + " refuses to renew its lease";
        }
    }

    public sealed interface Action {
        record Propose(Command command) implements Action {}

        /// The guard is told to end the incarnation, which owns nothing.
        record GiveUp(String why) implements Action {}
    }

    public ReplacementPlanner(NodeName self) {
        this.self = self;
    }

    public void refused(NodeName voter, long incarnation, long now) {
        // With several voters, the warning keeps naming the first.
        if (current(incarnation, now).filter(known -> !known.voter().equals(voter)).isEmpty()) {
            refusal = Optional.of(new Refusal(voter, incarnation, now));
        }
    }

    /// The shutdown owns the drain from now on.
    public void shuttingDown() {
        shuttingDown = true;
    }

    public Optional<String> warning(long incarnation, long now) {
        return current(incarnation, now).map(known -> known.reason()
                + ", so it survives one failure fewer; it rejoins as soon as other nodes can take all its groups");
    }

    /// An action that has no effect is repeated.
    public Optional<Action> next(State state, long incarnation, long now) {
        var node = state.node(self).filter(own -> own.life().equals(new Life.Up(incarnation)));
        if (node.isEmpty() || shuttingDown || now < notBefore || !Feature.SUSPENSION.isIn(state)) {
            return Optional.empty();
        }
        var action = decide(state, node.get(), current(incarnation, now), now);
        if (action.isPresent()) {
            notBefore = now + REPEAT_MILLIS;
        }
        return action;
    }

    private Optional<Action> decide(State state, Node node, Optional<Refusal> refused, long now) {
        var paused = node.pauseState().paused();
        if (refused.isPresent() && paused.isPresent() && state.groups().countOwnedBy(self) == 0) {
            return Optional.of(new Action.GiveUp(refused.get().reason()));
        }
        if (draining == node.life().last() && Shutdown.isMarked(state, node)) {
            boolean running = paused.flatMap(Paused::drain).filter(Drain::isRunning).isPresent();
            if (refused.isPresent() && running) {
                return Optional.empty();
            }
            drainNotBefore = now + AFTER_FAILURE_MILLIS;
            return Optional.of(new Action.Propose(new Command.ResumeNode(self, Command.ResumeNode.Back.STAY)));
        }
        if (refused.isEmpty() || paused.isPresent() || now < drainNotBefore || !canLeave(state)) {
            return Optional.empty();
        }
        draining = node.life().last();
        return Optional.of(new Action.Propose(new Command.DrainNode(self, refused.get().reason(), Optional.empty(),
                false, false, Drain.MOST_PARALLEL, true)));
    }

    /// One node at a time, so that two of them do not count on each other.
    private boolean canLeave(State state) {
        return state.nodes().values().stream().noneMatch(other -> other.isUp() && Shutdown.isMarked(state, other))
                && state.nodes().get(self).maintenance().isEmpty()
                && state.groups().ownedBy(self).allMatch(group -> canMove(state, group));
    }

    private boolean canMove(State state, Group group) {
        return group.spec().startsByItself() && group.holds().maintenance().isEmpty()
                && !group.hasOutsideService() && group.holds().locked().isEmpty()
                && StartOrder.firstNotOnline(state, group.spec()).isEmpty()
                && Placement.best(state, group.name(), group.spec(), List.of(self)).isPresent();
    }

    private Optional<Refusal> current(long incarnation, long now) {
        return refusal.filter(known -> known.incarnation() == incarnation && now - known.heardAt() < FRESH_MILLIS);
    }
}
