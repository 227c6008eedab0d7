package io.fci.core.rules;

import static io.fci.core.command.Refusal.Reason.INVALID_FIELD;
import static io.fci.core.command.Refusal.Reason.NODE_NOT_ELIGIBLE;
import static io.fci.core.command.Refusal.Reason.STALE;
import static io.fci.core.command.Refusal.Reason.WOULD_DISRUPT;
import static io.fci.core.rules.Refused.invalid;

import io.fci.core.command.Command;
import io.fci.core.command.Refusal;
import io.fci.core.placement.Placement;
import io.fci.core.placement.RequirementResults;
import io.fci.core.state.AdoptionTerms;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Copy;
import io.fci.core.state.Copy.Membership;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyReport.Phase;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.EventCode;
import io.fci.core.state.Feature;
import io.fci.core.state.FormerData;
import io.fci.core.state.Group;
import io.fci.core.state.LocalState;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.Replication;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import io.fci.core.status.CopyFaults;
import io.fci.core.status.CopyStates;
import io.fci.core.status.Times;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// The in-sync set of replicated data. Every commit waits for all its members, so each confirmed member has every
/// acknowledged commit. Only an owner that has promoted its copy changes the set: if the log dropped lost nodes itself,
/// a power cut would shrink the set to the node that it noticed last.
public final class CopyRules {
    private CopyRules() {}

    public static void apply(Turn turn, Command.OfCopies command) {
        var group = GroupRules.find(turn, command.group(),
                command instanceof Command.AcceptDataLoss c ? c.generation() : OptionalLong.empty());
        if (group.spec().role().isEmpty() || ChildGroups.on(turn.state(), group, command.node()).isEmpty()) {
            throw invalid("group '" + group.name() + "' has no replicated data on node '"
                    + command.node() + "'", "node");
        }
        switch (command) {
            case Command.ReportCopy c -> report(turn, group, c);
            case Command.SetCopies c -> set(turn, group, c);
            case Command.ConfirmCopy c -> confirm(turn, group, c);
            case Command.SetMember c -> MemberRules.set(turn, group, c);
            case Command.RecordCommit c -> AcknowledgedRules.record(turn, group, c);
            case Command.PrimaryPrepared c -> prepared(turn, group, c);
            case Command.AcceptDataLoss c -> CopyOverrides.acceptDataLoss(turn, group, c.node());
            case Command.RebuildCopy c -> CopyOverrides.rebuild(turn, group, c.node());
        }
    }

    private static void report(Turn turn, Group group, Command.ReportCopy c) {
        var report = c.report();
        var before = group.replication().copy(c.node());
        if (c.replaces().orElse(before.reportedAt()) != before.reportedAt()) {
            throw Refused.because(STALE, "the copy of " + c.group() + " on " + c.node() + " has reported since");
        }
        // The time identifies the report, even among several in one millisecond.
        long at = c.replaces().isPresent() ? Math.max(turn.now(), before.reportedAt() + 1) : turn.now();
        var next = group.replication().with(c.node(), MemberRules.reported(turn, group, c.node(), report, at));
        // A copy that is ordered to stop may be unable to exit, and a promotion waits for it.
        boolean halted = report.phase() == Phase.STOPPED
                && CopyStates.undemoted(turn.state(), group).equals(Optional.of(c.node())) && before.report()
                        .filter(last -> last.epoch() == report.epoch() && last.attempt() == report.attempt())
                        .isPresent();
        if (!halted && CopyStates.report(turn.state(), group.withReplication(next), c.node()).isEmpty()) {
            throw Refused.because(STALE, "the copy of " + c.group() + " on " + c.node() + " has stopped or restarted");
        }
        if (Stream
                .of(report.run(), report.dataId(), report.details().note(), report.details().configuration(),
                        c.secret().value())
                .anyMatch(text -> text.length() > CopyReport.MAX_TEXT) || isTooLarge(report.details().facts())) {
            throw Refused.because(INVALID_FIELD, "the report of a copy has a text that is too long");
        }
        if (next.secret().equals(Replication.Secret.NONE)) {
            next = next.withSecret(c.secret());
        }
        if (before.report().equals(Optional.of(report)) && next.secret().equals(group.replication().secret())) {
            return;
        }
        if (!next.isAdopted() && c.node().equals(CopyStates.policy(group).dataFrom()) && report.phase() == Phase.STANDBY
                && !report.dataId().isEmpty()) {
            next = next.with(c.node(), next.copy(c.node()).as(Membership.IN_SYNC, report.dataId()))
                    .withVersion(turn.revision()).withAdoption(next.adoption().filter(AdoptionTerms::reuseStandbys));
            event(turn, Severity.INFO, EventCode.COPY_IN_SYNC, group, c.node(), MessageCode.COPY_ADOPTED);
        }
        next = CollationRules.reported(group, next, c.node(), report);
        turn.put(group.withReplication(next.withTerm(SwitchoverRules.reported(turn, group, c.node(), report))));
        if ((report.phase() == Phase.REWINDING || report.phase() == Phase.CLONING)
                && before.report().filter(last -> last.phase() == report.phase()).isEmpty()) {
            event(turn, Severity.INFO, EventCode.COPY_REBUILDING, group, c.node(),
                    report.phase() == Phase.CLONING ? MessageCode.COPY_CLONING : MessageCode.COPY_REWINDING);
        }
        var known = before.report().map(CopyFaults::of).orElse(List.of());
        CopyFaults.of(report).stream().filter(fault -> !known.contains(fault)).forEach(fault -> event(turn,
                Severity.WARNING, EventCode.COPY_IMPAIRED, group, c.node(), MessageCode.COPY_IMPAIRED, fault));
        if (Feature.COPY_RECOVERIES.isIn(turn.state()) && !known.isEmpty() && CopyFaults.of(report).isEmpty()
                && isStillChecked(group, before, report)) {
            event(turn, Severity.INFO, EventCode.COPY_RECOVERED, group, c.node(), MessageCode.COPY_RECOVERED);
        }
    }

    /// Faults also disappear when their checks end, as in a restart, a rebuild or a change of the primary.
    private static boolean isStillChecked(Group group, Copy before, CopyReport report) {
        return group.isToRun() && group.replication().isPromoted() && before.discard().isEmpty()
                && report.offer().isEmpty() && before.report()
                        .filter(last -> last.run().equals(report.run()) && last.phase() == report.phase()).isPresent();
    }

    private static boolean isTooLarge(CopyFacts facts) {
        var pending = facts.settings().pendingRestart();
        var slots = facts.local().logicalSlots();
        return slots.size() > LocalState.MAX_SLOTS || facts.local().accessRules().length() > CopyReport.MAX_TEXT
                || facts.local().alteredSettings().size() > LocalState.MAX_SETTINGS
                || facts.local().collations().names().length() > CopyReport.MAX_TEXT
                || pending.size() > CopyFacts.Settings.MAX_NAMES
                || Stream.of(pending, slots, facts.local().alteredSettings()).flatMap(List::stream)
                        .anyMatch(name -> name.length() > CopyReport.MAX_TEXT)
                || facts.remarks().length() > CopyFacts.MAX_REMARKS || facts.former().filter(
                        data -> data.lineage().length() > CopyReport.MAX_TEXT
                                || data.forks().size() > FormerData.MAX_FORKS)
                        .isPresent();
    }

    /// Each assignment changes the version, so this also refuses a former owner.
    static void requireVersion(Group group, long version) {
        if (group.owner().isEmpty() || group.replication().version() != version) {
            throw Refused.because(STALE, "the copies or the owner of group " + group.name() + " have changed");
        }
    }

    private static void set(Turn turn, Group group, Command.SetCopies c) {
        requireVersion(group, c.version());
        requireValid(turn.state(), group, c);
        var before = group.replication();
        var next = before.withVersion(turn.revision());
        if (!before.isPromoted()) {
            next = promoted(turn, group, next, c);
        }
        for (var node : before.members().keySet()) {
            if (!before.copy(node).dataId().equals(c.members().get(node))) {
                var why = dropReason(turn.state(), group, node);
                next = next.with(node, before.copy(node).dropped(why));
                event(turn, why.is(MessageCode.COPY_TOO_SLOW) ? Severity.WARNING : Severity.INFO,
                        EventCode.COPY_DROPPED,
                        group, node, MessageCode.COPY_DROPPED, why);
            }
        }
        for (var node : c.members().keySet()) {
            boolean joins = !next.copy(node).isMember();
            if (joins || (c.reconfirm() && !node.equals(c.node()))) {
                next = next.with(node, next.copy(node).as(Membership.JOINING, c.members().get(node)));
            }
            if (joins) {
                event(turn, Severity.INFO, EventCode.COPY_JOINING, group, node,
                        Feature.JOINS_AS_PROGRESS.isIn(turn.state())
                                ? MessageCode.COPY_CONFIRMS_COMMITS
                                : MessageCode.COPY_JOINING);
            }
        }
        if (c.reconfirm()) {
            event(turn, Severity.WARNING, EventCode.COPIES_UNCONFIRMED, group, c.node(),
                    MessageCode.COPIES_UNCONFIRMED);
        }
        turn.put(group.withReplication(CopyStates.policy(group).asynchronous() ? next : MemberRules.forget(next)));
    }

    private static void requireValid(State state, Group group, Command.SetCopies c) {
        var before = group.replication();
        boolean valid = group.owner().orElseThrow().node().equals(c.node())
                && before.copy(c.node()).dataId().equals(c.members().get(c.node()))
                && c.members().size() >= Math.min(before.members().size(), CopyStates.minCopies(state, group))
                && c.members().entrySet().stream().allMatch(member -> !member.getValue().isEmpty()
                        && (member.getValue().equals(before.members().get(member.getKey()))
                                || mayJoin(state, group, member.getKey(), member.getValue())));
        if (!valid) {
            throw Refused.because(STALE, "that set of copies is not valid for group " + group.name());
        }
    }

    private static boolean mayJoin(State state, Group group, NodeName node, String dataId) {
        return !group.replication().copy(node).isKept()
                && CopyStates.report(state, group, node).filter(report -> report.dataId().equals(dataId)).isPresent();
    }

    private static Replication promoted(Turn turn, Group group, Replication replication, Command.SetCopies c) {
        var term = replication.term();
        Operations.step(turn, group, Operation.Action.START, "term " + term.number(), Optional.of(c.node()),
                Math.max(0, turn.now() - group.resource(group.spec().role().orElseThrow().name()).since()),
                Optional.empty());
        event(turn, Severity.INFO, EventCode.COPY_PROMOTED, group, c.node(), MessageCode.COPY_PROMOTED, term.number());
        // A driver that reports facts also archives the history files of the skipped terms.
        if (c.fork().term() > 0 && c.fork().term() + 1 < term.number() && !CopyStates.policy(group).asynchronous()
                && replication.copy(c.node()).report().flatMap(report -> report.details().facts().persistence())
                        .isEmpty()) {
            turn.event(Severity.WARNING, EventCode.TERM_SKIPPED, group, Optional.of(c.node()),
                    MessageCode.TERM_SKIPPED.of(group.name(), c.fork().term(), term.number()));
        }
        return MemberRules.promoted(turn.state(), group,
                AcknowledgedRules.promoted(turn.state(), group, replication, c.fork())
                        .withTerm(term.promotedAt(c.fork())),
                c.node());
    }

    private static Message dropReason(State state, Group group, NodeName node) {
        var policy = CopyStates.policy(group);
        if (policy.asynchronous()) {
            return MessageCode.COPY_ASYNCHRONOUS.of();
        }
        if (CopyStates.awaitsRebuild(state, group, node)) {
            return MessageCode.COPY_DISCARDED.of();
        }
        return CopyStates.isDraining(state, node)
                ? MessageCode.COPY_DRAINED.of()
                : CopyStates.absence(state, group, node)
                        .orElse(MessageCode.COPY_TOO_SLOW.of(Times.period(policy.standbyTimeoutMillis())));
    }

    private static void confirm(Turn turn, Group group, Command.ConfirmCopy c) {
        requireVersion(group, c.version());
        var copy = group.replication().copy(c.node());
        if (copy.membership() == Membership.JOINING) {
            turn.put(group
                    .withReplication(group.replication().with(c.node(), copy.as(Membership.IN_SYNC, copy.dataId()))));
            event(turn, Severity.INFO, EventCode.COPY_IN_SYNC, group, c.node(), MessageCode.COPY_IN_SYNC);
        }
    }

    /// A checkpoint can take many seconds, which are no outage. An outage that began earlier, or with a failure,
    /// continues.
    private static void prepared(Turn turn, Group group, Command.PrimaryPrepared c) {
        if (group.owner().filter(owner -> owner.node().equals(c.node()) && owner.epoch() == c.epoch()).isEmpty()) {
            throw Refused.because(STALE, "the owner of group " + group.name() + " has changed");
        }
        Operations.running(turn, group).filter(each -> RequirementResults.servesUntilStopped(turn.state(), group, each))
                .ifPresent(operation -> earlierOutageMillis(turn, group, operation).ifPresent(earlier -> {
                    turn.put(operation.withOutageFrom(turn.now() - earlier));
                    event(turn, Severity.INFO, EventCode.PRIMARY_PREPARED, group, c.node(),
                            MessageCode.PRIMARY_PREPARED, turn.now() - operation.course().started().clusterTime());
                }));
    }

    /// How long the service was away before it served during this operation; empty if it is still away.
    private static OptionalLong earlierOutageMillis(Turn turn, Group group, Operation operation) {
        var from = operation.outage().from();
        if (from.equals(OptionalLong.of(operation.course().started().clusterTime()))) {
            return OptionalLong.of(0);
        }
        var resources = group.resources().values();
        boolean repeated = turn.state().events().values().stream()
                .anyMatch(event -> event.message().is(MessageCode.PRIMARY_PREPARED)
                        && event.operation().equals(group.operation()));
        return from.isPresent() && !repeated && Feature.OUTAGES_WITHOUT_SERVING_TIME.isIn(turn.state())
                && resources.stream().allMatch(each -> each.phase() == ResourceState.Phase.ONLINE)
                        ? resources.stream().mapToLong(each -> Math.max(0, each.since() - from.getAsLong())).max()
                        : OptionalLong.empty();
    }

    /// @param more the arguments of the message that follow the group and the node
    static void event(Turn turn, Severity severity, EventCode code, Group group, NodeName node, MessageCode message,
            Object... more) {
        turn.event(severity, code, "groups/" + group.name(), Optional.of(node),
                message.of(Stream.concat(Stream.of(group.name(), node), Stream.of(more)).toArray()),
                Operations.running(turn, group).isPresent() ? group.operation() : OptionalLong.empty());
    }

    /// A primary that has shut down in order has left all its standbys at the same position.
    static boolean needsOffers(State state, Group released, NodeName target) {
        return released.spec().role().filter(role -> !released.resource(role.name()).vacated()
                || CopyStates.policy(released).asynchronous() || released.lastOwner().equals(Optional.of(target))
                || !CopyStates.isIn(state, released, target, Phase.STANDBY)).isPresent();
    }

    /// Begins the term of a new owner.
    static Group assigned(Turn turn, Group group, NodeName node) {
        if (group.spec().role().isEmpty()) {
            return group;
        }
        var report = CopyStates.report(turn.state(), group, node).orElseThrow();
        AcknowledgedRules.assigned(turn, group, node, report);
        var next = group.replication();
        long highest = next.copies().values().stream()
                .flatMap(copy -> copy.report().flatMap(CopyReport::offer).stream())
                .mapToLong(offer -> Math.max(offer.highestTerm(), offer.position().term()))
                .reduce(next.term().number(), Math::max);
        if (CopyStates.policy(group).asynchronous()) {
            for (var member : next.members().keySet()) {
                next = next.with(member, next.copy(member).dropped(MessageCode.COPY_ASYNCHRONOUS.of()));
            }
        }
        next = MemberRules.assigned(turn, group, next, node);
        return group.withReplication(
                next.with(node, next.copy(node).as(Membership.IN_SYNC, report.dataId()).withDiscard(Optional.empty()))
                        .withVersion(turn.revision())
                        .withTerm(Replication.Term.of(highest + 1, report.run()).withEnd(next.term().end())));
    }

    /// A demoted or restarted primary needs a new epoch, even on the same node. This takes nothing from the failover
    /// budget: the restart delays of the copies already slow a crash loop down.
    static void primaryFailed(Turn turn, Group group, ResourceName role, Message why) {
        var owner = group.owner().orElseThrow();
        var term = group.replication().term();
        var avoid = Optional.of(owner.node()).filter(node -> group.replication().copy(node).report()
                .filter(report -> report.details().commitsWait()).isPresent());
        var next = Operations.begin(turn, group.withReplication(group.replication().withTerm(term.withAvoid(avoid))),
                Operation.Kind.FAILOVER,
                Operation.Cause.RESOURCE_FAILED, MessageCode.FAILED_ON.of(role, owner.node(), why),
                OptionalLong.of(turn.now()));
        turn.put(GroupRules.redirect(next, new Ownership.Next.Assign(Optional.empty(), Optional.of(owner.node()))));
        turn.event(Severity.ERROR, EventCode.GROUP_FAILING_OVER, next, Optional.of(owner.node()),
                MessageCode.PRIMARY_FAILED.of(group.name(), owner.node(), why), "epoch", Long.toString(owner.epoch()));
    }

    /// For a planned move: a node whose copy has a replay backlog only if there is no other.
    static Optional<NodeName> bestTarget(State state, Group group, List<NodeName> avoid) {
        var lagging = group.replication().copies().keySet().stream().filter(node -> backlog(state, group, node) > 0);
        return Placement.best(state, group.name(), group.spec(), Stream.concat(avoid.stream(), lagging).toList())
                .or(() -> Placement.best(state, group.name(), group.spec(), avoid));
    }

    private static long backlog(State state, Group group, NodeName node) {
        return CopyStates.report(state, group, node).map(report -> report.details().backlogBytes()).orElse(0L);
    }

    static void requireNoBacklog(State state, Group group, NodeName target) {
        requireNoBacklog(state, group, target, NODE_NOT_ELIGIBLE);
    }

    private static void requireNoBacklog(State state, Group group, NodeName target, Refusal.Reason reason) {
        long bytes = backlog(state, group, target);
        if (bytes > 0 && group.owner().isPresent()) {
            throw Refused.because(reason, "the copy of group '" + group.name() + "' on " + target + " has "
                    + (bytes >> 20) + " MB to replay, and clients would wait for that; move it when that is below "
                    + (CopyReport.MAX_BACKLOG_BYTES >> 20) + " MB", "node", target.value());
        }
    }

    /// @param target empty if the switchover may choose the standby
    static void requireStandbyWithoutBacklog(State state, Group group, Optional<NodeName> target,
            Refusal.Reason reason) {
        target.ifPresent(node -> requireNoBacklog(state, group, node, reason));
        var standbys = group.replication().copies().keySet().stream()
                .filter(node -> CopyStates.isCurrentStandby(state, group, node)).toList();
        standbys.stream().min(Comparator.comparingLong(node -> backlog(state, group, node)))
                .ifPresent(node -> requireNoBacklog(state, group, node, reason));
    }

    static void requireOtherCopies(State state, NodeName removed) {
        state.groups().parents()
                .filter(group -> group.spec().role().isPresent() && !CopyStates.policy(group).asynchronous()
                        && group.replication().inSync().stream()
                                .filter(node -> ChildGroups.on(state, group, node).isPresent()).toList()
                                .equals(List.of(removed)))
                .findFirst().ifPresent(group -> {
                    throw Refused.because(WOULD_DISRUPT,
                            "node '" + removed + "' has the last in-sync copy of group '" + group.name()
                                    + "'; bring it back, or start that group elsewhere with --accept-data-loss",
                            "node", removed.value());
                });
        state.groups().parents().filter(group -> MemberRules.isNeeded(state, group, removed)).findFirst()
                .ifPresent(group -> {
                    throw Refused.because(WOULD_DISRUPT, "node '" + removed + "' may have the last writes of group '"
                            + group.name() + "'; first start that group elsewhere, if need be with --accept-data-loss",
                            "node", removed.value());
                });
    }

    /// A member stays until the owner drops it, so that the set does not shrink below its minimum. A kept copy may
    /// return.
    static void forgetRemoved(Turn turn, Group group) {
        var next = group.replication();
        for (var node : next.copies().keySet()) {
            if (ChildGroups.on(turn.state(), group, node).isEmpty() && !next.copy(node).isMember()
                    && !(next.copy(node).isKept() && turn.state().node(node).isPresent())) {
                next = next.with(node, Copy.NONE);
            }
        }
        if (!next.equals(group.replication())) {
            turn.put(group.withReplication(next));
        }
    }

    /// The lost history may have dropped any member, and may have adopted the data.
    static Group recovered(Turn turn, Group group) {
        var next = group.replication().withRestart(Optional.empty())
                .withTerm(group.replication().term().withEnd(Optional.empty()));
        for (var node : next.members().keySet()) {
            next = next.with(node, next.copy(node).dropped(MessageCode.COPY_AFTER_RECOVERY.of()));
        }
        return group.spec().role().isPresent()
                ? group.withReplication(MemberRules.recovered(turn.state(), group, next).withVersion(turn.revision()))
                : group;
    }
}
