package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.state.Downtime;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Operation.About;
import io.fci.core.state.Operation.Action;
import io.fci.core.state.Operation.Cause;
import io.fci.core.state.Operation.Course;
import io.fci.core.state.Operation.Kind;
import io.fci.core.state.Operation.Progress;
import io.fci.core.state.Operation.Route;
import io.fci.core.state.Operation.Step;
import io.fci.core.state.Operation.Trigger;
import io.fci.core.state.ResourceState;
import io.fci.core.status.GroupStates;
import java.util.Optional;
import java.util.OptionalLong;

/// The story of each change: begun, continued step by step, ended once.
final class Operations {
    private Operations() {}

    /// Begins an operation of the group; one that still runs is superseded.
    ///
    /// @param outageFrom cluster time since which the service is not available
    /// @return the group, now pointing to it
    static Group begin(Turn turn, Group group, Kind kind, Cause cause, Message message, OptionalLong outageFrom) {
        long id = turn.nextOperation();
        var outage = awaySince(turn, group, outageFrom);
        var trigger = new Trigger(AuthorRules.initiator(turn, group, cause), cause, turn.stored(message),
                IncidentRules.ofGroupOperation(turn, group, cause));
        running(turn, group).ifPresent(
                old -> turn.put(old.ended(new Progress.Superseded(id), turn.wall(), OptionalLong.empty())));
        var from = group.ownerName();
        turn.put(new Operation(id, kind, new About.OfGroup(group.name()), trigger, new Route(from, Optional.empty()),
                Course.begun(turn.moment(), outage)));
        boolean chosen = kind == Kind.MOVE && cause == Cause.REQUESTED && Feature.FAILBACK_LASTS.isIn(turn.state());
        return chosen ? group.withOperation(id).withSettled(turn.revision()) : group.withOperation(id);
    }

    /// The same, for an operation that does not itself begin an outage.
    static Group begin(Turn turn, Group group, Kind kind, Cause cause, Message message) {
        return begin(turn, group, kind, cause, message, OptionalLong.empty());
    }

    /// What an earlier operation did not end goes on: the service is away until it is back, whatever is tried meanwhile.
    private static OptionalLong awaySince(Turn turn, Group group, OptionalLong from) {
        boolean whole = Feature.OUTCOMES_AS_THEY_ARE.isIn(turn.state());
        if (whole && GroupStates.serves(group)) {
            return from;
        }
        var last = turn.state().operation(group.operation());
        var since = last.filter(o -> o.isRunning() || whole && o.progress() instanceof Progress.Failed
                && o.outage().millis().isEmpty()).map(o -> outageFrom(turn, o)).filter(OptionalLong::isPresent);
        if (whole && from.isPresent() && since.isPresent()) {
            return OptionalLong.of(Math.min(from.getAsLong(), since.get().getAsLong()));
        }
        return since.orElseGet(() -> from.isPresent() || !whole ? from : failedSince(turn, group));
    }

    /// Cluster time leaves each downtime out, so an outage that spans one began that much earlier.
    private static OptionalLong outageFrom(Turn turn, Operation operation) {
        return operation.outage().from().stream()
                .map(from -> from - downtimeAfter(turn, operation.course().started().clusterTime())).findFirst();
    }

    /// Moves the beginning of the running operation's outage back, if it is later.
    ///
    /// @param from already includes the downtimes, which [#outageFrom] would otherwise count again
    static void extendOutage(Turn turn, Group group, long from) {
        running(turn, group).filter(operation -> outageFrom(turn, operation).orElse(from) > from)
                .ifPresent(operation -> turn.put(operation
                        .withOutageFrom(from + downtimeAfter(turn, operation.course().started().clusterTime()))));
    }

    private static long downtimeAfter(Turn turn, long clusterTime) {
        return turn.state().suspensions().downtimesAfter(clusterTime).mapToLong(Downtime::millis).sum();
    }

    /// Of what failed for good at once there was no operation.
    private static OptionalLong failedSince(Turn turn, Group group) {
        return group.resources().values().stream().filter(r -> r.phase() == ResourceState.Phase.FAILED)
                .mapToLong(r -> r.since() - downtimeAfter(turn, r.since())).max();
    }

    /// Begins what is done to a node.
    ///
    /// @return its id
    static long begin(Turn turn, Kind kind, NodeName node, Message message) {
        long id = turn.nextOperation();
        turn.put(new Operation(id, kind, new About.OfNode(node),
                new Trigger(turn.principal(), Cause.REQUESTED, turn.stored(message),
                        IncidentRules.ofNodeOperation(turn, kind)),
                Route.NONE, Course.begun(turn.moment(), OptionalLong.empty())));
        return id;
    }

    static Optional<Operation> running(Turn turn, OptionalLong id) {
        return turn.state().operation(id).filter(Operation::isRunning);
    }

    static Optional<Operation> running(Turn turn, Group group) {
        return running(turn, group.operation());
    }

    static void step(Turn turn, Group group, Action action, String target, Optional<NodeName> node, long elapsedMillis,
            Optional<Message> failure) {
        step(turn, group.operation(), action, target, node, elapsedMillis, failure);
    }

    static void step(Turn turn, Group group, Action action, Command.ReportResource c, Optional<Message> failure) {
        step(turn, group, action, c.resource().value(), Optional.of(c.node()), c.elapsedMillis(), failure);
    }

    static void step(Turn turn, OptionalLong id, Action action, String target, Optional<NodeName> node,
            long elapsedMillis, Optional<Message> failure) {
        running(turn, id).ifPresent(
                o -> turn.put(o.withStep(new Step(action, target, node, turn.wall(), elapsedMillis,
                        failure.map(turn::stored)))));
    }

    /// Of an operation about a node, which has no outage of its own.
    static void end(Turn turn, OptionalLong id, Progress how) {
        var result = how instanceof Progress.Failed(var why) ? new Progress.Failed(turn.stored(why)) : how;
        running(turn, id).ifPresent(o -> turn.put(o.ended(result, turn.wall(), OptionalLong.empty())));
    }

    static void to(Turn turn, Group group, NodeName node) {
        running(turn, group).ifPresent(o -> turn.put(o.withTo(node)));
    }

    static void succeed(Turn turn, Group group) {
        running(turn, group).ifPresent(o -> {
            var outage = o.outage().from().isPresent() && group.desired() == Group.Desired.ONLINE
                    ? OptionalLong.of(Math.max(0, turn.now() - outageFrom(turn, o).getAsLong()))
                    : OptionalLong.empty();
            turn.put(o.ended(missed(turn, o).map(turn::stored).<Progress>map(Progress.Failed::new).orElseGet(
                    Progress.Succeeded::new),
                    turn.wall(), outage));
        });
    }

    /// Why a group that was to be on a certain node is on another one: whoever asked counts on it.
    private static Optional<Message> missed(Turn turn, Operation o) {
        boolean promised = o.kind() == Kind.MOVE && o.cause() == Cause.REQUESTED || o.kind() == Kind.FAILBACK;
        return promised && Feature.OUTCOMES_AS_THEY_ARE.isIn(turn.state())
                ? o.steps().stream()
                        .filter(step -> step.action() == Action.ASSIGN && step.failure().isPresent()
                                && !step.node().equals(o.to()))
                        .findFirst()
                        .map(step -> o.to().map(to -> MessageCode.MOVED_ELSEWHERE.of(step.failure().get(),
                                to)).orElseGet(step.failure()::get))
                : Optional.empty();
    }

    static void fail(Turn turn, Group group, Message why) {
        running(turn, group).ifPresent(o -> {
            var ended = o.ended(new Progress.Failed(turn.stored(why)), turn.wall(), OptionalLong.empty());
            turn.put(Feature.OUTCOMES_AS_THEY_ARE.isIn(turn.state()) && GroupStates.serves(group)
                    ? ended.withoutOutage()
                    : ended);
        });
    }
}
