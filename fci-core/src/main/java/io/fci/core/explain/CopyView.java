package io.fci.core.explain;

import io.fci.core.placement.RebuildSafety;
import io.fci.core.placement.RollingUpdate;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Copy;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyStanding;
import io.fci.core.state.Group;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.core.state.StopReason;
import io.fci.core.state.SuspensionTerms;
import io.fci.core.status.CollationComparison;
import io.fci.core.status.CopyFaults;
import io.fci.core.status.CopySettings;
import io.fci.core.status.CopyStates;
import io.fci.core.status.GroupStates;
import io.fci.core.status.Overlooked;
import io.fci.core.status.PlannedLosses;
import io.fci.core.status.PlannedLosses.Loss;
import io.fci.core.status.Times;
import io.fci.core.wording.Wording;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One node's copy of a group, as every interface shows it.
///
/// @param inSync the log knows that it has every acknowledged commit, whether or not it runs
/// @param detail may be empty
public record CopyView(NodeName node, Role role, Condition condition, boolean inSync, boolean volumeWorks,
        String detail) {
    /// The names are part of the API.
    public enum Role {
        /// Of a group that runs on every node.
        NONE, PRIMARY, STANDBY
    }

    /// The names are part of the API.
    public enum Condition {
        ONLINE, IN_SYNC, JOINING, CATCHING_UP, STARTING, REWINDING, CLONING, EMPTY, KEPT, STOPPING, STOPPED, FAILED,
        NODE_DOWN, UNKNOWN
    }

    public static List<CopyView> of(State state, Group group) {
        return ChildGroups.of(state, group).stream().map(child -> of(state, group, child)).toList();
    }

    /// Whether it is as good as it gets.
    public boolean isComplete() {
        return volumeWorks && (condition == Condition.ONLINE || condition == Condition.IN_SYNC);
    }

    private static CopyView of(State state, Group group, Group child) {
        var node = ChildGroups.nodeOf(child);
        var copy = group.replication().copy(node);
        var report = CopyStates.report(state, group, node);
        var current = CopyFaults.current(state, group, node);
        boolean owns = group.isOwnedBy(node);
        boolean reverted = CopyStates.isReverted(state, group, node);
        var condition = ofProcess(state, child);
        if (condition == Condition.ONLINE && group.spec().role().isPresent()) {
            condition = report.map(each -> ofData(state, group, node, each)).orElse(Condition.STARTING);
        }
        boolean unverified = condition == Condition.IN_SYNC && isUnverified(state, group, child);
        if (unverified) {
            condition = Condition.JOINING;
        }
        var rebuildWaits = RebuildSafety.obstacle(state, group, node);
        var details = Stream.of(
                state.nodes().get(node).quiet().filter(_ -> isUnknown(state, child)),
                CopyStates.failure(child).filter(_ -> ChildGroups.isExpected(state, child))
                        .map(why -> restartPrefix(child) + Wording.of(why)),
                child.resources().keySet().stream().flatMap(name -> Overlooked.of(state, child, name).stream())
                        .findFirst(),
                current.map(each -> CopyFaults.of(each).stream().map(Wording::of).collect(Collectors.joining("; "))),
                Optional.of(MessageCode.COPY_REVERTED).filter(_ -> reverted).map(code -> Wording.of(code.of())),
                Optional.of("it has restarted, and its position is checked before a failover").filter(_ -> unverified),
                Optional.of("it had fallen behind the last primary")
                        .filter(_ -> CopyStates.keepsLastWrites(state, group) && isLeftBehind(group, copy)),
                report.map(each -> each.details().note()), report.map(each -> each.details().facts().remarks()),
                CopySettings.of(state, group, node).filter(CopySettings.PENDING::equals)
                        .map(_ -> "it has not loaded the group's settings yet"),
                Optional.of(CopySettings.pendingRestart(state, group, node)).filter(names -> !names.isEmpty())
                        .map(names -> "restart pending for " + String.join(", ", names)),
                switchoverLosses(state, group, owns),
                CollationComparison.difference(state, group, node).map(why -> "it " + Wording.of(why)),
                ignoredFields(group).filter(_ -> owns),
                rebuildWaits.map(why -> "its rebuild waits, because " + Wording.of(why)),
                copy.reason().filter(why -> !why.is(MessageCode.COPY_ASYNCHRONOUS)).map(why -> "dropped because "
                        + Wording.of(why)),
                Optional.of("was the last primary").filter(_ -> group.spec().role().isPresent() && group.owner()
                        .isEmpty() && group.lastOwner().equals(Optional.of(node))),
                Optional.of("it may have the commits that were given up")
                        .filter(_ -> copy.isKept() && !CopyStates.isIn(state, group, node, CopyReport.Phase.EMPTY))
                        .map(text -> text + CopyStates.keptWithMoreData(state, group, node)
                                .map(other -> ", but the copy on " + other + " has more data").orElse("")),
                Optional.of("its configuration files differ from the primary's")
                        .filter(_ -> differs(state, group, report)),
                Optional.of(group.replication().restart().isPresent()
                        ? "awaits its restart"
                        : "runs the previous definition").filter(_ -> RollingUpdate.isOutdated(group, child)),
                killAtExpiry(state, group, child).map(when -> when + ", which loses what it has not written to disk"));
        return new CopyView(node, group.spec().everyNode() ? Role.NONE : owns ? Role.PRIMARY : Role.STANDBY, condition,
                copy.isInSync() && !CopyStates.policy(group).asynchronous() && !reverted && !unverified
                        && !hasOtherData(copy, rebuildWaits.isPresent()),
                current.filter(each -> each.details().isImpaired()).isEmpty(),
                details.flatMap(Optional::stream).filter(text -> !text.isEmpty()).collect(Collectors.joining("; ")));
    }

    /// Without a primary, no standby reports that it does not stream. If no copy is a member, as after a recovery of
    /// the cluster, the level only means that nothing is known.
    private static boolean isLeftBehind(Group group, Copy copy) {
        var replication = group.replication();
        return group.owner().isEmpty() && copy.standing().level() == CopyStanding.Level.BEHIND
                && replication.term().number() > 0
                && replication.copies().values().stream().anyMatch(each -> each.standing().isMember());
    }

    /// The owner does not report when the failed process has stopped, which can take its whole stop timeout.
    private static String restartPrefix(Group child) {
        return child.owner().isPresent() && GroupStates.of(child) == GroupStates.GroupState.STARTING
                ? "FCI stops it and starts it again after this failure: "
                : "";
    }

    /// A standby that has restarted may be on a restored disk. The primary would notice that, and so would a failover,
    /// but nothing does while the primary is silent and not yet lost.
    private static boolean isUnverified(State state, Group group, Group child) {
        return GroupStates.unknown(state, group).isPresent()
                && child.owner().orElseThrow().epoch() > group.owner().orElseThrow().epoch();
    }

    private static Optional<String> switchoverLosses(State state, Group group, boolean owns) {
        var losses = owns ? PlannedLosses.ofSwitchover(state, group, Optional.empty()) : List.<Loss>of();
        return Optional.of(losses.stream().map(Loss::what).toList()).filter(clauses -> !clauses.isEmpty())
                .map(clauses -> Wording.of(MessageCode.SWITCHOVER_WOULD.of(MessageCode.CLAUSES.join(clauses))));
    }

    /// The copies have fixed restart limits, and a failed primary is always replaced.
    private static Optional<String> ignoredFields(Group group) {
        var usual = ResourcePolicy.DEFAULT;
        var ignored = group.spec().role().map(ResourceSpec::policy).stream()
                .flatMap(policy -> Stream.of(policy.onFailure() == usual.onFailure() ? "" : "on_failure",
                        policy.maxRestarts() == usual.maxRestarts() ? "" : "max_restarts",
                        policy.periodMillis() == usual.periodMillis() ? "" : "period",
                        policy.retry().equals(usual.retry()) ? "" : "retry_period"))
                .filter(field -> !field.isEmpty()).toList();
        return Optional.of("FCI ignores the resource's " + String.join(", ", ignored)).filter(_ -> !ignored.isEmpty());
    }

    /// Why a loss of the quorum kills the copy; empty if it stays frozen.
    private static Optional<String> killAtExpiry(State state, Group group, Group child) {
        if (group.spec().role().isEmpty()) {
            return Optional.empty();
        }
        if (child.epochState().obstacle().equals(Optional.of(StopReason.WATCHDOG))) {
            return Optional.of("its node has a watchdog, so any loss of the quorum kills it");
        }
        return group.spec().suspendLimitMillis().isPresent()
                ? Optional.of("by its group's suspend_limit, a loss of the quorum kills it after "
                        + Times.period(SuspensionTerms.of(state, child).limitMillis()))
                : Optional.empty();
    }

    /// The set keeps a member whose data is gone, or being replaced, while it cannot do without it.
    private static boolean hasOtherData(Copy copy, boolean rebuildWaits) {
        return (copy.discard().isPresent() && !rebuildWaits) || copy.report()
                .filter(report -> report.phase() != CopyReport.Phase.STARTING
                        && report.phase() != CopyReport.Phase.STOPPED && !report.dataId().equals(copy.dataId()))
                .isPresent();
    }

    private static Condition ofProcess(State state, Group child) {
        if (!state.nodes().get(ChildGroups.nodeOf(child)).isUp()) {
            return Condition.NODE_DOWN;
        }
        if (isUnknown(state, child)) {
            return Condition.UNKNOWN;
        }
        if (child.resources().keySet().stream().anyMatch(name -> Overlooked.of(state, child, name).isPresent())) {
            return Condition.STOPPED;
        }
        return switch (GroupStates.shown(state, child)) {
            case ONLINE, PARTIAL -> Condition.ONLINE;
            case STARTING -> Condition.STARTING;
            case STOPPING -> Condition.STOPPING;
            case OFFLINE -> Condition.STOPPED;
            case FAILED, BLOCKED, RECOVERING -> ChildGroups.isExpected(state, child)
                    ? Condition.FAILED
                    : Condition.STOPPED;
        };
    }

    /// The log has it as running or starting, but its node does not report.
    private static boolean isUnknown(State state, Group child) {
        return GroupStates.shown(state, child) != GroupStates.of(child);
    }

    private static Condition ofData(State state, Group group, NodeName node, CopyReport report) {
        var copy = group.replication().copy(node);
        return switch (report.phase()) {
            case EMPTY -> copy.isKept() ? Condition.KEPT : Condition.EMPTY;
            case STARTING -> Condition.STARTING;
            case REWINDING -> Condition.REWINDING;
            case CLONING -> Condition.CLONING;
            case STOPPED -> Condition.STOPPED;
            case STANDBY, PRIMARY -> {
                if (copy.isKept() || report.details().facts().has(CopyFacts.Fault.HAS_LOST_COMMITS)) {
                    yield Condition.KEPT;
                }
                if (CopyStates.policy(group).asynchronous()) {
                    yield CopyStates.isCatchingUp(state, group, node) || isLeftBehind(group, copy)
                            ? Condition.CATCHING_UP
                            : Condition.ONLINE;
                }
                yield !copy.dataId().equals(report.dataId()) || CopyStates.isReverted(state, group, node)
                        ? Condition.CATCHING_UP
                        : copy.isInSync() ? Condition.IN_SYNC : Condition.JOINING;
            }
        };
    }

    private static boolean differs(State state, Group group, Optional<CopyReport> report) {
        return Stream.of(report, group.owner().flatMap(owner -> CopyStates.report(state, group, owner.node())))
                .flatMap(Optional::stream).map(each -> each.details().configuration())
                .filter(digest -> !digest.isEmpty())
                .distinct().count() > 1;
    }

    /// "n1 is rewinding (dropped because n1 was down)".
    public String sentence() {
        var words = switch (condition) {
            case NODE_DOWN -> "is down";
            case FAILED -> "has failed";
            case UNKNOWN -> "is in an unknown state";
            case EMPTY -> "has no data";
            default -> "is " + condition.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        };
        return node + " " + words + (detail.isEmpty() ? "" : " (" + detail + ")");
    }
}
