package io.fci.core.explain;

import io.fci.core.placement.Deadlines;
import io.fci.core.placement.Failbacks;
import io.fci.core.placement.FailoverBudget;
import io.fci.core.placement.Finding;
import io.fci.core.placement.Finding.Rule;
import io.fci.core.placement.LeaseRefusals;
import io.fci.core.placement.Majority;
import io.fci.core.placement.MemberOffers;
import io.fci.core.placement.Placement;
import io.fci.core.placement.PrimaryChoice;
import io.fci.core.placement.ProbeResults;
import io.fci.core.placement.RequirementResults;
import io.fci.core.placement.RetryTarget;
import io.fci.core.placement.StartOrder;
import io.fci.core.placement.Switchover;
import io.fci.core.placement.UnattendedGroups;
import io.fci.core.placement.Verdict;
import io.fci.core.placement.Verdicts;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.Ownership.Next;
import io.fci.core.state.Ownership.Owned;
import io.fci.core.state.Ownership.Unowned;
import io.fci.core.state.Ownership.Waiting;
import io.fci.core.state.State;
import io.fci.core.state.Takeover;
import io.fci.core.state.UnexaminedAgents;
import io.fci.core.status.CopyStates;
import io.fci.core.status.GroupStates;
import io.fci.core.status.GroupStates.GroupState;
import io.fci.core.status.ObservedStates;
import io.fci.core.status.Stopping;
import io.fci.core.status.Times;
import io.fci.core.wording.UnattendedText;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Why a group is as it is, where it may run, and what happens next by itself. Made of the same verdicts and the same order
/// that placement decides by, so that what is told and what is done cannot differ.
///
/// @param headline what it is and why, one sentence
/// @param candidates every node: those that may run it first, in the order in which they would get it
/// @param next what the cluster does by itself, and when
/// @param nextIn milliseconds until the first of that which is due at a time; empty: nothing is
public record Explain(String headline, List<Candidate> candidates, String next, OptionalLong nextIn) {
    public Explain {
        candidates = List.copyOf(candidates);
    }

    /// @param rank 1 for where it would go next, if it had to; 0: it owns the group, or may not run it
    public record Candidate(Verdict verdict, boolean owns, int rank) {}

    /// @param now cluster time in milliseconds; later than that of the state when nothing has happened for a while
    public static Explain of(State state, Group group, long now) {
        if (group.spec().everyNode()) {
            return onEveryNode(state, group);
        }
        return new Explain(headline(state, group) + held(state, group), candidates(state, group),
                next(state, group, now) + refusedLeases(state, group), nextIn(state, group, now));
    }

    /// Each node is a candidate for its own child. The parent says why a node has none.
    private static Explain onEveryNode(State state, Group group) {
        var candidates = state.nodes().values().stream().map(node -> {
            var placed = ChildGroups.on(state, group, node.name()).orElse(group);
            return new Candidate(Verdicts.of(state, node, placed.name(), placed.spec()), placed.owner().isPresent(), 0);
        }).toList();
        boolean online = group.desired() == Group.Desired.ONLINE;
        var runs = ObservedStates.state(state, group) == GroupState.ONLINE ? " runs" : " should run";
        return new Explain(
                group.name() + (online ? runs + " on every node" : " is offline, as requested") + held(state, group),
                candidates,
                online ? "each node restarts its service; none fails over" + refusedLeases(state, group) : "nothing",
                OptionalLong.empty());
    }

    private static List<Candidate> candidates(State state, Group group) {
        var order = new ArrayList<>(Placement.expected(state, group));
        if (group.spec().role().isPresent() && group.ownership() instanceof Unowned) {
            // The positions that the copies have offered so far outrank the order of placement.
            PrimaryChoice.winner(state, group)
                    .ifPresent(winner -> order.sort(Comparator.comparing(node -> !node.equals(winner))));
        }
        var owner = group.ownerName();
        var all = new ArrayList<Candidate>();
        for (var node : state.nodes().values()) {
            var verdict = known(state, group,
                    ObservedVerdicts.of(state, group.name(), Verdicts.of(state, node, group.name(), group.spec())));
            all.add(new Candidate(verdict, owner.equals(Optional.of(node.name())), order.indexOf(node.name()) + 1));
        }
        all.sort((a, b) -> Integer.compare(place(a), place(b)));
        return all;
    }

    private static int place(Candidate candidate) {
        return candidate.owns() ? 0 : candidate.rank() > 0 ? candidate.rank() : Integer.MAX_VALUE;
    }

    /// What is to be said of the node's past with the group; it blocks nothing.
    private static Verdict known(State state, Group group, Verdict verdict) {
        var findings = new ArrayList<>(verdict.findings());
        var owned = group.owner().filter(o -> o.node().equals(verdict.node()));
        owned.ifPresent(o -> findings.add(new Finding(Rule.CURRENT_OWNER, Message.text("owns it, epoch " + o.epoch()),
                "")));
        if (owned.isEmpty() && group.lastOwner().equals(Optional.of(verdict.node()))) {
            boolean sent = group.ownership() instanceof Unowned && state.operation(group.operation())
                    .filter(o -> o.kind() == Operation.Kind.MOVE && o.from().isEmpty()).isPresent();
            findings.add(new Finding(Rule.LAST_OWNER, Message.text(sent
                    ? "was chosen for its next start"
                    : "owned it last"), ""));
        }
        return new Verdict(verdict.node(), findings);
    }

    private static OptionalLong nextIn(State state, Group group, long now) {
        if (group.deferredStart().isPresent()) {
            return OptionalLong.of(Math.max(0, StartOrder.deadline(state, group).orElseThrow() - now));
        }
        var due = LongStream.concat(
                group.resources().keySet().stream().map(name -> Deadlines.retryAnywhere(state, group, name))
                        .filter(OptionalLong::isPresent).mapToLong(OptionalLong::getAsLong),
                // When a window opens is told by the time of day.
                Failbacks.of(state, group).filter(back -> group.spec().failback().window().isEmpty()).stream()
                        .mapToLong(Failbacks.Return::due))
                .min();
        return due.isPresent() ? OptionalLong.of(Math.max(0, due.getAsLong() - now)) : due;
    }

    private static String headline(State state, Group group) {
        var name = group.name();
        var why = state.operation(group.operation()).map(o -> ": " + Wording.of(o.message())
                + (o.trigger().initiator().isEmpty() ? "" : ", requested by " + o.trigger().initiator())).orElse("");
        var shown = GroupStates.shown(state, group);
        var exited = ObservedStates.exited(state, group);
        if (!exited.isEmpty() && (shown == GroupState.ONLINE || shown == GroupState.PARTIAL)) {
            return name + " is "
                    + (ObservedStates.state(state, group) == GroupState.PARTIAL ? "partially online" : "offline")
                    + " on "
                    + owner(group) + ": " + exited.stream().map(each -> each + " has exited ("
                            + ObservedStates.exit(state, group, each).orElseThrow().details() + ")")
                            .collect(Collectors.joining(", "));
        }
        return switch (shown) {
            case ONLINE -> name + " is online on " + owner(group) + why;
            case PARTIAL -> name + " is partially online on " + owner(group) + ": " + Verdicts.join(group.kept())
                    + (group.kept().size() == 1 ? " is" : " are") + " kept offline by an operator";
            case OFFLINE -> name + " is offline" + (group.desired() == Group.Desired.ONLINE
                    ? group.kept().isEmpty()
                            ? ", because there is nothing to run: it has no resources"
                            : ", because an operator keeps everything offline"
                    : ", as requested" + why);
            case STARTING -> group.deferredStart().isPresent()
                    ? name + " is about to start: " + Wording.of(StartOrder.awaited(state, group))
                    : name + " starts on " + owner(group) + why;
            case STOPPING -> name + " stops on " + owner(group) + why;
            case FAILED -> name + " has failed on " + owner(group) + ": " + failures(group);
            case BLOCKED -> blocked(state, group);
            case RECOVERING -> name + " waits for proof that its last owner has stopped it: "
                    + Waits.sentence(state, group.waiting().orElseThrow()) + whyFenced(state, group);
        };
    }

    /// Why the policy `lease` is not enough; empty if the group has another.
    private static String whyFenced(State state, Group group) {
        return group.probes().uncovered().stream().map(name -> " (the lease does not cover " + name + ")").findFirst()
                .or(() -> UnexaminedAgents.of(state, group).stream()
                        .map(agent -> " (" + agent.name() + " has not yet been seen to run under the lease)")
                        .findFirst())
                .orElse("");
    }

    /// What persons hold it by, to follow anything.
    private static String held(State state, Group group) {
        var clauses = new ArrayList<String>();
        if (group.desired() == Group.Desired.ONLINE && CopySummary.of(state, group).isPresent()) {
            clauses.add(CopySummary.of(state, group).orElseThrow());
            clauses.addAll(CopySummary.waitingCommits(state, group).isEmpty()
                    ? CopySummary.incomplete(state, group)
                    : List.of());
        }
        UnattendedText.ofOwner(state, group).ifPresent(clauses::add);
        state.ownerOf(group).ifPresent(node -> node.maintenance().ifPresent(
                hold -> clauses.add(node.name() + " is in maintenance" + Wording.of(hold.words()))));
        if (group.owner().isPresent()) {
            ProbeResults.hold(state, group).map(Wording::of).ifPresentOrElse(clauses::add,
                    () -> ProbeResults.all(state, group).forEach(report -> clauses.add(Wording.of(report.message()))));
        }
        RequirementResults.warning(state, group).map(Wording::of).ifPresent(clauses::add);
        group.holds().maintenance().ifPresent(hold -> clauses.add("it is in maintenance" + Wording.of(hold.words())));
        group.holds().maintained().forEach((name, hold) -> clauses.add(name + " is in maintenance"
                + Wording.of(hold.words())));
        group.holds().locked().forEach((name, hold) -> clauses.add(name + " is locked" + Wording.of(hold.words())));
        group.spec().resources().forEach(each -> ObservedStates.health(state, group, each)
                .filter(health -> !health.well())
                .ifPresent(health -> clauses.add(each.name() + " does not pass a health check: " + health.words())));
        group.former().keySet().forEach(name -> clauses.add(name + " keeps its previous configuration until its next"
                + " start"));
        return clauses.isEmpty() ? "" : "; " + String.join("; ", clauses);
    }

    private static NodeName owner(Group group) {
        return group.owner().orElseThrow().node();
    }

    private static String failures(Group group) {
        var clauses = new ArrayList<String>();
        group.resources().forEach((name, r) -> r.failure().filter(f -> r.abandoned())
                .ifPresent(f -> clauses.add(name + " (" + Wording.of(f) + ")")));
        return String.join("; ", clauses);
    }

    private static String blocked(State state, Group group) {
        return switch (group.ownership()) {
            case Unowned unowned ->
                group.name() + " is blocked: it should be online, but " + idle(state, group);
            case Owned owned -> GroupStates.stuck(group)
                    .map(resource -> group.name() + " is blocked on " + owned.node() + ": " + resource
                            + " cannot be stopped (" + group.resource(resource).failure().map(Wording::of).orElse("")
                            + ")")
                    .or(() -> GroupStates.unknown(state, group).map(why -> group.name() + " is blocked: " + why))
                    .orElseThrow();
            case Waiting waiting -> throw new IllegalStateException(group.name() + " waits and is not blocked");
        };
    }

    /// Omits the obstacle of each node, because the candidates list them.
    private static String idle(State state, Group group) {
        var reason = Verdicts.idle(state, group);
        return reason.is(MessageCode.NO_ELIGIBLE_NODE) ? "no node may run it" : Wording.of(reason);
    }

    private static String next(State state, Group group, long now) {
        var order = Placement.expected(state, group);
        return switch (group.ownership()) {
            case Unowned _ when group.outsideServiceBlock().isPresent() -> "nothing until an operator brings it online";
            case Waiting waiting -> "once that is proved, " + then(group, waiting.next(), order);
            case Unowned(var reason) when reason.isPresent()
                    && (group.spec().startsByItself() || group.deferredStart().isPresent()) ->
                starts(state, group, now);
            case Unowned(var reason) -> reason.isEmpty()
                    ? "nothing" + ifBroughtOnline(group, order)
                    : "nothing until an operator brings it online: its priority is 0";
            case Owned owned when GroupStates.isUnattended(state, group) -> handOver(state, group, owned, order)
                    + (quorumRisk(state).isEmpty() ? "" : "; " + quorumRisk(state));
            case Owned owned -> owned(state, group, owned, order, now);
        };
    }

    /// Which copy is promoted depends on when each has started, and on its data.
    private static String ifBroughtOnline(Group group, List<NodeName> order) {
        return order.isEmpty()
                ? ""
                : "; brought online it would start on "
                        + (group.spec().role().isPresent() ? Majority.list(order, "or") : order.getFirst());
    }

    private static String handOver(State state, Group group, Owned owned, List<NodeName> order) {
        if (UnattendedGroups.toHandOver(state, owned.node()).stream().anyMatch(g -> g.name().equals(group.name()))) {
            return "the guard of " + owned.node() + " stops it, and then " + then(group,
                    owned.intent() instanceof Intent.Stop(var next)
                            ? next
                            : new Next.Assign(Optional.empty(), Optional.of(owned.node())),
                    order);
        }
        String unless;
        if (owned.intent() instanceof Intent.Run && !group.spec().startsByItself()) {
            unless = "an operator moves it: its priority is 0";
        } else if (owned.intent() instanceof Intent.Run && !group.holds().locked().isEmpty()) {
            unless = "it is unlocked";
        } else if (owned.intent() instanceof Intent.Run && group.hasOutsideService()) {
            unless = "an operator stops it: work that it started runs outside the lease";
        } else {
            unless = "another node can take it";
        }
        return "it stays on " + owned.node() + " until the daemon there works again, or " + unless;
    }

    private static String starts(State state, Group group, long now) {
        return group.deferredStart().map(start -> {
            var left = Times.about(Math.max(0, StartOrder.deadline(state, group).orElseThrow() - now));
            return switch (start.awaits()) {
                case REQUIREMENTS -> startsWhenPossible(state, group);
                case OWNER -> "it starts when its previous owner is back, or in " + left + " on another node";
                case RECOVERY -> "it starts in " + left + ", if a node may run it";
                case OFFERS -> startsOnBestCopy(group, Optional.empty());
            };
        }).orElseGet(() -> startsWhenPossible(state, group));
    }

    private static String startsWhenPossible(State state, Group group) {
        return StartOrder.firstNotOnline(state, group.spec())
                .map(required -> "it starts as soon as " + required + " is online and a node may run it")
                .orElse(group.deferredStart().isPresent()
                        ? "it starts on the best node that passes its requirements"
                        : "it starts as soon as a node may run it");
    }

    private static String owned(State state, Group group, Owned owned, List<NodeName> order, long now) {
        return switch (owned.intent()) {
            case Intent.Stop(var next) -> GroupStates.stuck(group).isPresent()
                    ? "it stays where it is until that is stopped or " + owned.node() + " is down"
                    : "once everything is stopped there" + awaited(state, group, now) + ", "
                            + (RequirementResults.awaitsOperator(state, group)
                                    ? "it waits until an operator brings it online: its priority is 0"
                                    : then(group, next, order));
            case Intent.Run() -> ifLost(state, group, owned.node(),
                    PrimaryChoice.contenders(state, group, Placement.afterOwnerLoss(state, group)), now);
        };
    }

    /// What takes its time.
    private static String awaited(State state, Group group, long now) {
        var stopping = Stopping.of(state, group).stream().map(each -> each.words(now)).toList();
        return stopping.isEmpty() ? "" : " (" + String.join("; ", stopping) + ")";
    }

    private static String then(Group group, Next next, List<NodeName> order) {
        return switch (next) {
            case Next.GoOffline() -> "it stays offline";
            case Next.Delete() -> "it is deleted";
            case Next.Assign assign when group.spec().role().isPresent() && !order.isEmpty()
                    && (assign.target().isEmpty() || CopyStates.policy(group).asynchronous()) ->
                startsOnBestCopy(group, assign.target());
            case Next.Assign(var target, var avoid) -> target.or(() -> order.stream().filter(n -> !avoid.equals(
                    Optional.of(n))).findFirst()).map(n -> "it starts on " + n).orElse("it waits for a node");
        };
    }

    /// Describes [io.fci.core.placement.PrimaryChoice#winner].
    private static String startsOnBestCopy(Group group, Optional<NodeName> target) {
        return "it starts on the eligible copy with the most data"
                + target.map(node -> ", which is " + node + " unless that is behind").orElse("")
                + group.replication().term().avoid()
                        .map(node -> "; " + node + " comes last, because its commits were waiting").orElse("");
    }

    private static String goesBack(State state, Group group, long now) {
        return Failbacks.of(state, group).map(back -> {
            var wait = back.due() > now ? "in " + Times.about(back.due() - now) : "now";
            return "it fails back to " + back.to() + " " + group.spec().failback().window()
                    .map(window -> (back.due() > now ? "not before " + wait.substring(3) + " from now, and " : "")
                            + "between " + window)
                    .orElse(wait)
                    + (back.losses() > 0
                            ? ", as " + back.to() + " was lost " + back.losses() + " times within a day"
                            : "")
                    + "; ";
        }).orElse("");
    }

    private static String retries(State state, Group group, long now) {
        var retry = group.resources().keySet().stream().map(name -> Deadlines.retryAnywhere(state, group, name))
                .filter(OptionalLong::isPresent).mapToLong(OptionalLong::getAsLong).min();
        return retry.isPresent()
                ? "the failed resources are retried in " + Times.about(Math.max(0, retry.getAsLong() - now))
                        + group.resources().keySet().stream()
                                .flatMap(name -> RetryTarget.of(state, group, name, retry.getAsLong()).stream())
                                .findFirst().map(node -> ", on " + node).orElse("")
                : "nothing until an operator brings it online again or clears its failures";
    }

    private static String ifLost(State state, Group group, NodeName owner, List<NodeName> order, long now) {
        var failed = GroupStates.of(state, group) == GroupState.FAILED ? retries(state, group, now) + "; " : "";
        var stuck = GroupStates.stuck(group).map(name -> "it waits until " + name + " can be stopped; ").orElse("");
        var stops = quorumRisk(state);
        return stuck + failed + goesBack(state, group, now) + (Majority.pillars(state).contains(owner)
                ? stops
                : "if " + owner + " is lost, " + takenOver(state, group, owner, order)
                        + (stops.isEmpty() ? "" : "; " + stops))
                + (group.spec().startsByItself() ? budget(state, group, now) : "");
    }

    /// The risk to the nodes that run the group or would take it over.
    private static String refusedLeases(State state, Group group) {
        return LeaseRefusals.refusedNodes(state).stream().filter(node -> dependsOn(state, group, node.name()))
                .map(node -> "; " + LeaseRefusals.risk(state, node)).collect(Collectors.joining());
    }

    private static boolean dependsOn(State state, Group group, NodeName node) {
        return ChildGroups.on(state, group, node).flatMap(Group::owner).isPresent() || group.owner()
                .filter(owner -> owner.node().equals(node) || Placement.afterOwnerLoss(state, group).indexOf(node) == 0)
                .isPresent();
    }

    /// Empty if the cluster survives the loss of any one node.
    private static String quorumRisk(State state) {
        var pillars = Majority.pillars(state);
        return pillars.isEmpty()
                ? ""
                : (Majority.remains(state, List.of())
                        ? "if " + Majority.list(pillars, "or") + " is lost"
                        : "without a quorum")
                        + ", everything stops: " + Majority.missing(state, List.of());
    }

    private static String takenOver(State state, Group group, NodeName owner, List<NodeName> order) {
        if (group.name().isChild()) {
            return "it waits for that node";
        }
        if (group.hasOutsideService() && group.takeover() == Takeover.LEASE) {
            return "it waits for an operator, because work that it handed to systemd, Docker or atd would go on";
        }
        if (group.hasUntrackedWork()) {
            return "it waits until that machine is known to be down, because work that it handed to systemd or atd"
                    + " would go on";
        }
        if (!group.spec().startsByItself()) {
            return "it waits until an operator brings it online: its priority is 0";
        }
        return order.stream().findFirst()
                .map(n -> (group.spec().role().isPresent() && order.size() > 1
                        ? "whichever of " + Majority.list(order, "and") + " has more data"
                        : n) + " takes over" + switch (UnexaminedAgents.takeover(state, group)) {
                            case LEASE -> "";
                            case LEASE_AND_FENCE ->
                                " once " + owner + " is confirmed to be off" + whyFenced(state, group);
                            case MANUAL -> " once an operator has confirmed that " + owner + " is down";
                        } + group.spec().requiredGroups().stream().map(name -> ", provided that " + name + " is online")
                                .collect(Collectors.joining())
                        + promotionConditions(state, group, order))
                .orElse("no node can take over");
    }

    private static String promotionConditions(State state, Group group, List<NodeName> order) {
        boolean doubtful = Switchover.requiredAfterOwnerLoss(group).isPresent()
                || MemberOffers.waitsAfterOwnerLoss(state, group);
        var rivals = MemberOffers.pausedRivals(state, group);
        boolean asynchronous = CopyStates.keepsLastWrites(state, group);
        var stale = Placement.afterOwnerLoss(state, group).stream()
                .filter(node -> asynchronous && !order.contains(node)).toList();
        // A wait for other copies does not bring back the owner's writes.
        boolean awaitsOwner = Switchover.requiredAfterOwnerLoss(group).isPresent()
                || (doubtful && group.replication().copy(group.ownerName().orElseThrow()).isPersistent());
        boolean lossy = !awaitsOwner && asynchronous && CopyStates.isCatchingUp(state, group, order.getFirst());
        var lastWrites = (doubtful ? ", provided that its copy is known to have the last writes" : "")
                + (!lossy ? "" : doubtful ? ", or else without them" : ", without the writes that it lacks")
                + (stale.isEmpty() ? "" : ", unless " + Majority.list(stale, "or") + " has caught up by then")
                + (rivals.isEmpty()
                        ? ""
                        : ", unless " + Majority.list(rivals, "or") + " (closed to new groups) has more data");
        var former = CopyStates.formerPrimaries(state, group);
        return former.isEmpty()
                ? lastWrites
                : lastWrites + ", but only after the former primary on " + Majority.list(former, "and") + " is demoted";
    }

    /// Only when it is spent: until then a failure moves the group as one expects.
    private static String budget(State state, Group group, long now) {
        var budget = FailoverBudget.of(state, group, now);
        return budget.resets().isEmpty()
                ? ""
                : "; failover limit reached (" + budget.limit() + " in " + Times.period(budget.periodMillis())
                        + "): for the next " + Times.about(budget.resets().getAsLong() - now)
                        + (Feature.RETRY_ON_OTHER_NODE.isIn(state)
                                ? ", only a delayed retry moves it"
                                : ", a failure does not move it");
    }
}
