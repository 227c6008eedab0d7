package io.fci.core;

import io.fci.core.Words.Line;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.health.ClusterHealth;
import io.fci.core.health.ProblemCode;
import io.fci.core.placement.LeaseRefusals;
import io.fci.core.placement.Majority;
import io.fci.core.placement.UnattendedGroups;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Conditions;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.LossReason;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.state.StopReason;
import io.fci.core.state.SuspensionTerms;
import io.fci.core.state.Teardown;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/// The words of scenarios for settings, suspensions and unattended nodes.
final class SuspensionScript {
    private SuspensionScript() {}

    /// Empty for a word of another script.
    static Optional<Command> parse(State state, String word, Line line) {
        return switch (word) {
            case "set" -> Optional.of(new Command.ChangeSettings(Sorted.with(Sorted.empty(),
                    ClusterSetting.named(line.word()).orElseThrow(), Words.millis(line.word()))));
            case "limit", "killed", "obstacle" ->
                Optional.of(ofGroup(state.groups().get(new GroupName(line.word())), word, line));
            case "resumed", "stalled", "unattended", "attended", "ended", "rejoins" ->
                Optional.of(ofNode(state.nodes().get(new NodeName(line.word())), word, line));
            case "refused" -> Optional.of(refused(state.nodes().get(new NodeName(line.word())), line));
            default -> Optional.empty();
        };
    }

    /// refused a by b c; refused a, when no voter refuses it any more
    private static Command refused(Node node, Line line) {
        var voters = line.next("by") ? line.words().stream().map(NodeName::new).toList() : List.<NodeName>of();
        return new Command.ReportConcerns(node.name(), node.life().last(),
                voters.isEmpty() ? List.of() : List.of(LeaseRefusals.refuse(voters) + " to renew its lease"),
                Optional.of(Conditions.NONE.withRefusedBy(voters)));
    }

    /// The tolerance, and the problems that reduce it.
    static String tolerance(State state) {
        var problems = ClusterHealth.Survey.of(state).problems().stream()
                .filter(each -> each.code() == ProblemCode.LEASE_REFUSED || each.code() == ProblemCode.QUORUM_AT_RISK)
                .map(each -> "  " + each.code() + ": " + each.message() + "\n    " + each.remedy() + "\n");
        return "  tolerates " + Majority.failuresTolerated(state) + "\n" + problems.collect(Collectors.joining());
    }

    /// limit sql 5s|default; killed sql limit_exceeded no_quorum 2s; obstacle sql io_uring|none
    private static Command ofGroup(Group group, String word, Line line) {
        if (word.equals("limit")) {
            var limit = line.next("default") ? OptionalLong.empty() : OptionalLong.of(Words.millis(line.word()));
            return new Command.UpdateGroup(group.name(), group.spec().withSuspendLimit(limit), group.labels(),
                    OptionalLong.empty(), false, false);
        }
        var owner = group.owner().orElseThrow();
        return word.equals("killed")
                ? new Command.Released(owner.node(), owner.incarnation(), group.name(), owner.epoch(),
                        new Command.GuardStop(stopReason(line), reason(line), Words.millis(line.word())))
                : new Command.ReportSuspensionObstacle(owner.node(), owner.incarnation(), group.name(), owner.epoch(),
                        line.next("none") ? Optional.empty() : Optional.of(stopReason(line)));
    }

    /// resumed a ID no_quorum 500ms FROZEN; stalled a ID 4s DETAIL; unattended a log_disk_full DETAIL; attended a;
    /// ended a no_quorum 8s [common]; rejoins a no_quorum 8s
    private static Command ofNode(Node node, String word, Line line) {
        long incarnation = node.life().last();
        return switch (word) {
            case "resumed" -> new Command.ReportSuspension(node.name(), incarnation, Long.parseLong(line.word()),
                    reason(line), Words.millis(line.word()), Integer.parseInt(line.word()));
            case "stalled" -> new Command.ReportDiskStall(node.name(), Long.parseLong(line.word()),
                    Words.millis(line.word()), line.word());
            case "unattended" -> new Command.ReportUnattended(node.name(), incarnation, reason(line), line.word());
            case "attended" -> new Command.ReportAttended(node.name(), incarnation);
            case "ended" -> {
                var reason = reason(line);
                yield new Command.NodeLost(node.name(), incarnation,
                        new Evidence.Dead("", Words.millis(line.word()), reason, line.next("common")));
            }
            default -> new Command.GuardUp(node.name(), node.guard().orElseThrow().guardUuid(), incarnation, "vm",
                    List.of(), node.networks(), true, Optional.of(new Teardown(incarnation, "its lease expired",
                            List.of(new Teardown.Step("processes", 1_200)), reason(line))),
                    Words.millis(line.word()));
        };
    }

    static String terms(State state, Group group) {
        var terms = SuspensionTerms.of(state, group);
        return "  " + terms.obstacle()
                .map(obstacle -> "stops at expiry: " + obstacle.kind()
                        + obstacle.resource().map(name -> " " + name).orElse(""))
                .orElse(terms.unlimited()
                        ? "suspended without a limit"
                        : "suspended for up to " + terms.limitMillis() + " ms")
                + (terms.fenced() ? "; fenced" : "")
                + group.epochState().obstacle().map(reason -> "; its owner reports " + reason).orElse("")
                + "; longest limit " + SuspensionTerms.longestLimitMillis(state) + " ms\n";
    }

    static String handOvers(State state, NodeName node) {
        return "  the leader asks for "
                + UnattendedGroups.toHandOver(state, node).stream().map(Group::name).toList() + "\n";
    }

    private static LossReason reason(Line line) {
        return LossReason.valueOf(line.word().toUpperCase(Locale.ROOT));
    }

    private static StopReason stopReason(Line line) {
        return StopReason.valueOf(line.word().toUpperCase(Locale.ROOT));
    }
}
