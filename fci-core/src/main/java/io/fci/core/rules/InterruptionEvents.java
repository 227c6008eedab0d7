package io.fci.core.rules;

import io.fci.core.placement.Verdicts;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Interruption;
import io.fci.core.state.Interruption.Kind;
import io.fci.core.state.LossReason;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Turns the nodes' reports of one pause, network fault or disk stall into one event. It waits until every node that is
/// up has reported, or until the first report is due.
final class InterruptionEvents {
    private InterruptionEvents() {}

    static void leaseEnded(Turn turn, NodeName node, LossReason reason) {
        add(turn, new Interruption(Kind.LEASE_ENDED, node, reason, 0, 0, "", turn.now()));
    }

    static void add(Turn turn, Interruption added) {
        // A second report of a node, or a late one, is about another incident.
        if (related(turn, added).stream()
                .anyMatch(earlier -> earlier.node().equals(added.node()) || earlier.due() <= turn.now())) {
            publish(turn, added);
        }
        var suspensions = turn.state().suspensions();
        turn.put(suspensions.withPending(Stream.concat(suspensions.pending().stream(), Stream.of(added)).toList()));
        var reporters = nodes(related(turn, added));
        if (turn.state().nodes().values().stream().allMatch(node -> !node.isUp() || reporters.contains(node.name()))) {
            publish(turn, added);
        }
    }

    static void due(Turn turn) {
        for (var each : turn.state().suspensions().pending()) {
            if (each.due() <= turn.now() && !related(turn, each).isEmpty()) {
                publish(turn, each);
            }
        }
    }

    private static List<Interruption> related(Turn turn, Interruption one) {
        return turn.state().suspensions().pending().stream().filter(one::sharesEventWith).toList();
    }

    private static void publish(Turn turn, Interruption one) {
        var all = related(turn, one);
        var suspensions = turn.state().suspensions();
        turn.put(suspensions
                .withPending(suspensions.pending().stream().filter(each -> !one.sharesEventWith(each)).toList()));
        var kinds = all.stream().map(Interruption::kind).distinct().sorted(Comparator.reverseOrder()).toList();
        var what = MessageCode.CLAUSES.join(kinds.stream()
                .map(kind -> describe(kind, all.stream().filter(each -> each.kind() == kind).toList())).toList());
        var only = Optional.of(all.getFirst().node()).filter(_ -> all.size() == 1);
        turn.event(kinds.getFirst() == Kind.LEASE_ENDED ? Severity.ERROR : Severity.WARNING, code(kinds.getFirst()),
                only.map(node -> "nodes/" + node).orElse("cluster"), only, MessageCode.SEQUENCE.of(what, causes(all)),
                OptionalLong.empty(), "nodes", Verdicts.join(nodes(all)), "cause",
                String.join(", ", all.stream().map(each -> each.reason().name()).distinct().sorted().toList()),
                "duration_ms", Long.toString(longest(all)), "frozen_groups", Long.toString(frozen(all)));
    }

    private static Message describe(Kind kind, List<Interruption> all) {
        boolean one = all.size() == 1;
        var names = MessageCode.ITEMS.join(nodes(all));
        return switch (kind) {
            case LEASE_SUSPENDED ->
                (one ? MessageCode.LEASE_SUSPENDED : MessageCode.LEASES_SUSPENDED).of(names, longest(all), frozen(all));
            case LEASE_ENDED -> (one ? MessageCode.LEASE_ENDED : MessageCode.LEASES_ENDED).of(names);
            case LOG_DISK_STALLED ->
                (one ? MessageCode.DISK_STALLED : MessageCode.DISKS_STALLED).of(names, longest(all));
        };
    }

    /// Each cause once, with the nodes that had it.
    private static Message causes(List<Interruption> all) {
        var causes = all.stream().map(InterruptionEvents::cause).distinct().toList();
        if (causes.equals(List.of(Message.none()))) {
            return Message.none();
        }
        if (causes.size() == 1) {
            return MessageCode.DETAIL
                    .of(all.size() == 1 ? causes.getFirst() : MessageCode.ON_EACH_NODE.of(causes.getFirst()));
        }
        return MessageCode.DETAIL.of(MessageCode.CLAUSES.join(causes.stream()
                .filter(cause -> !cause.equals(Message.none()))
                .map(cause -> MessageCode.ON_NODES.of(
                        MessageCode.ALL_OF.join(nodes(all.stream().filter(each -> cause(each).equals(cause)).toList())),
                        cause))
                .toList()));
    }

    private static Message cause(Interruption interruption) {
        return interruption.kind() == Kind.LOG_DISK_STALLED
                ? Message.text(interruption.detail())
                : interruption.reason().message();
    }

    private static List<NodeName> nodes(List<Interruption> all) {
        return all.stream().map(Interruption::node).sorted().toList();
    }

    private static long longest(List<Interruption> all) {
        return all.stream().mapToLong(Interruption::millis).max().orElse(0);
    }

    private static long frozen(List<Interruption> all) {
        return all.stream().mapToLong(Interruption::frozenGroups).sum();
    }

    private static EventCode code(Kind kind) {
        return switch (kind) {
            case LEASE_SUSPENDED -> EventCode.LEASE_SUSPENDED;
            case LEASE_ENDED -> EventCode.LEASE_ENDED;
            case LOG_DISK_STALLED -> EventCode.LOG_DISK_STALLED;
        };
    }
}
