package io.fci.core.rules;

import io.fci.core.command.Command;
import io.fci.core.state.Access;
import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Names;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Records who caused events and operations. No decision depends on it.
public final class AuthorRules {
    /// The events that carry out an operation. A failure that merely happens during one is not its initiator's doing.
    private static final List<EventCode> STEPS = List.of(EventCode.GROUP_ASSIGNED, EventCode.GROUP_START_DEFERRED,
            EventCode.GROUP_ONLINE, EventCode.GROUP_MOVING, EventCode.GROUP_STOPPING, EventCode.GROUP_RELEASED,
            EventCode.GROUP_OFFLINE, EventCode.GROUP_DELETED, EventCode.RESOURCE_ONLINE, EventCode.RESOURCE_OFFLINE,
            EventCode.PRIMARY_PREPARED, EventCode.COPY_PROMOTED, EventCode.NODE_DRAINED, EventCode.VOTER_ADDED,
            EventCode.VOTER_DROPPED, EventCode.VOTERS_SETTLED, EventCode.FENCING_STARTED, EventCode.NODE_FENCED);
    private static final List<EventCode> STOPS = List.of(EventCode.GROUP_STOPPING, EventCode.RESOURCE_OFFLINE,
            EventCode.GROUP_RELEASED);

    private AuthorRules() {}

    /// The subject is its own, so that frequent backups displace no other event of the cluster.
    public static void recordBackup(Turn turn, Command.RecordBackup command) {
        turn.advance();
        turn.event(Event.Severity.INFO, EventCode.BACKUP_TAKEN, "backups", Optional.of(command.node()),
                MessageCode.BACKUP_TAKEN.of(command.node()), OptionalLong.empty());
    }

    /// Call at the end of a command, when all of its operations have begun.
    public static void assignEvents(State before, Turn turn) {
        if (turn.events().isEmpty() || !Feature.AUTHORS.isIn(turn.state())) {
            return;
        }
        turn.events().replaceAll(event -> {
            var author = turn.principal().isEmpty() ? initiatorOfStep(event, before, turn.state()) : turn.principal();
            return event.withAuthor(
                    author.isEmpty() ? Event.SYSTEM : Names.truncated(author, Access.MAX_AUTHOR_LENGTH));
        });
    }

    private static String initiatorOfStep(Event event, State before, State after) {
        if (STEPS.stream().noneMatch(event::is)) {
            return "";
        }
        // An event also names its group's last operation if that ended long ago.
        var earlier = before.operation(event.operation());
        if (earlier.isPresent() && !earlier.get().isRunning()) {
            // A drain stops a copy or an instance without an operation of that group.
            return event.node().filter(_ -> STOPS.stream().anyMatch(event::is))
                    .flatMap(node -> ofDrain(before, node)).orElse("");
        }
        return earlier.or(() -> after.operation(event.operation())).map(AuthorRules::initiator).orElse("");
    }

    private static Optional<String> ofDrain(State state, NodeName node) {
        return state.node(node).flatMap(each -> each.pauseState().draining())
                .flatMap(drain -> state.operation(drain.operation())).map(AuthorRules::initiator);
    }

    /// Of an operation that begins now. A drain or a rolling update begins most of them after its request.
    static String initiator(Turn turn, Group group, Operation.Cause cause) {
        var state = turn.state();
        if (!turn.principal().isEmpty() || !Feature.AUTHORS.isIn(state)) {
            return turn.principal();
        }
        var inherited = switch (cause) {
            case NODE_DRAINED -> group.ownerName().flatMap(node -> ofDrain(state, node));
            // The update of another group can move this one, and its own last editor has no part in that.
            case CONFIG_CHANGED -> state.group(group.name().root()).map(root -> ofParent(turn, group, root)
                    .orElse(group.name().isChild() ? root.versions().updatedBy() : ""));
            case REQUESTED, INITIAL_PLACEMENT ->
                state.group(group.name().root()).flatMap(root -> ofParent(turn, group, root));
            case RESOURCE_FAILED, NODE_LOST, FAILBACK, REQUIREMENT_FAILED -> Optional.<String>empty();
        };
        return inherited.orElse("");
    }

    /// The copies of an offline group may stop after its own operation has ended.
    private static Optional<String> ofParent(Turn turn, Group group, Group root) {
        return Operations.running(turn, root.replication().rollout())
                .or(() -> turn.state().operation(root.operation()).filter(
                        last -> group.name().isChild()
                                && (last.isRunning() || root.desired() == Group.Desired.OFFLINE)))
                .map(AuthorRules::initiator);
    }

    private static String initiator(Operation operation) {
        return operation.trigger().initiator();
    }
}
