package io.fci.core.explain;

import io.fci.core.state.Event;
import io.fci.core.state.EventCode;
import io.fci.core.state.GroupName;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Operation;
import io.fci.core.state.Quota;
import io.fci.core.state.State;
import io.fci.core.wording.KillRemedies;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The clauses of an incident that say why groups were killed instead of suspended, and the remedies.
final class IncidentKills {
    private static final int MAX_REASONS = 3;
    private static final int MAX_NAMES = 5;
    /// The position of the node's own words among the arguments of [MessageCode#NODE_TORN_DOWN].
    private static final int TEARDOWN_WHY = 3;

    private IncidentKills() {}

    /// The cause that all groups of the incident share, without the first one's own reason.
    static Message sharedCause(Message cause) {
        return argument(cause, MessageCode.KILLED_WITH_INCARNATION, 0)
                .or(() -> argument(cause, MessageCode.STOPPED_AT_EXPIRY, 1).map(remark -> MessageCode.SEQUENCE.of(
                        "the lease of ", argument(cause, MessageCode.STOPPED_AT_EXPIRY, 0).orElseThrow(), " expired",
                        remark)))
                .orElse(cause);
    }

    /// @param cause as the incident shows it
    static List<String> clauses(State state, long incident, List<Operation> operations, Message cause) {
        var byReason = new LinkedHashMap<Message, List<GroupName>>();
        for (var operation : operations) {
            reason(operation.message()).ifPresent(reason -> operation.group()
                    .ifPresent(byReason.computeIfAbsent(reason, _ -> new ArrayList<>())::add));
        }
        var clauses = new ArrayList<String>();
        byReason.entrySet().stream().limit(MAX_REASONS).forEach(each -> clauses
                .add(effect(state, each.getValue()) + " because " + KillRemedies.explain(each.getKey())));
        if (byReason.size() > MAX_REASONS) {
            clauses.add("'fci history --steps' has the reasons of the other groups");
        }
        if (cause.is(MessageCode.HANDED_OVER_BY_GUARD)) {
            clauses.add("remedy: " + KillRemedies.of(MessageCode.STOP_HANDED_OVER.of()).orElseThrow());
        }
        operations.stream().filter(IncidentKills::isUnexplainedExpiry).findFirst()
                .flatMap(operation -> reportOfNode(state, incident, operation, cause)).ifPresent(clauses::add);
        return clauses;
    }

    /// The server of a replicated group belongs to its copy, which may well have survived.
    private static String effect(State state, List<GroupName> groups) {
        var replicated = groups.stream()
                .filter(name -> state.group(name).flatMap(group -> group.spec().role()).isPresent()).toList();
        var others = groups.stream().filter(name -> !replicated.contains(name)).toList();
        var effects = new ArrayList<String>();
        if (!others.isEmpty()) {
            effects.add("killed " + names(others));
        }
        if (!replicated.isEmpty()) {
            effects.add("ended the primary role of " + names(replicated));
        }
        return String.join(" and ", effects);
    }

    private static Optional<Message> reason(Message message) {
        return argument(message, MessageCode.KILLED_WITH_INCARNATION, 1)
                .or(() -> argument(message, MessageCode.STOPPED_AT_EXPIRY, 2));
    }

    private static boolean isUnexplainedExpiry(Operation operation) {
        return reason(operation.message()).isEmpty()
                && Stream
                        .of(MessageCode.LOSS_NO_QUORUM, MessageCode.LOSS_MACHINE_PAUSED, MessageCode.LOSS_CLOCK_STOPPED)
                        .anyMatch(operation.message()::includes);
    }

    /// Only the node knows what went wrong during a suspension. If another node reported the end of its lease, its own
    /// words arrive when it rejoins.
    private static Optional<String> reportOfNode(State state, long incident, Operation operation, Message cause) {
        return state.events().values().stream()
                .filter(event -> event.revision() >= incident && event.node().equals(operation.from()))
                .filter(event -> event.is(EventCode.NODE_TORN_DOWN) || event.is(EventCode.NODE_UP)).findFirst()
                .map(Event::message).flatMap(message -> argument(message, MessageCode.NODE_TORN_DOWN, TEARDOWN_WHY))
                .map(why -> Wording.of(why.within(Quota.MAX_EVENT_CHARACTERS)))
                .filter(why -> !Wording.of(cause).contains(why))
                .flatMap(why -> operation.from().map(node -> node + " reported: " + why));
    }

    private static Optional<Message> argument(Message message, MessageCode code, int index) {
        return message instanceof Message.Coded coded && coded.is(code)
                ? coded.arguments().stream().skip(index).findFirst()
                : Optional.empty();
    }

    private static String names(List<GroupName> groups) {
        var distinct = groups.stream().distinct().toList();
        return distinct.stream().limit(MAX_NAMES).map(GroupName::toString).collect(Collectors.joining(", "))
                + (distinct.size() > MAX_NAMES ? " and " + (distinct.size() - MAX_NAMES) + " more" : "");
    }
}
