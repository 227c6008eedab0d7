package io.fci.core;

import static io.fci.core.command.Refusal.Reason.NOT_INITIALIZED;

import io.fci.core.command.Applied;
import io.fci.core.command.AppliedRequest;
import io.fci.core.command.Command;
import io.fci.core.command.Command.ActOnResource;
import io.fci.core.command.Command.Barrier;
import io.fci.core.command.Command.BringOnline;
import io.fci.core.command.Command.ChangeAccess;
import io.fci.core.command.Command.ClearFailures;
import io.fci.core.command.Command.ClusterInit;
import io.fci.core.command.Command.ConfigureFencing;
import io.fci.core.command.Command.ConfirmDown;
import io.fci.core.command.Command.CreateGroup;
import io.fci.core.command.Command.DeleteGroup;
import io.fci.core.command.Command.DrainNode;
import io.fci.core.command.Command.FenceFailed;
import io.fci.core.command.Command.FenceNode;
import io.fci.core.command.Command.FenceTested;
import io.fci.core.command.Command.GuardUp;
import io.fci.core.command.Command.LockResource;
import io.fci.core.command.Command.Maintain;
import io.fci.core.command.Command.MoveGroup;
import io.fci.core.command.Command.NodeLost;
import io.fci.core.command.Command.RaiseLevel;
import io.fci.core.command.Command.Released;
import io.fci.core.command.Command.RemoveNode;
import io.fci.core.command.Command.RenameGroup;
import io.fci.core.command.Command.ReportConcerns;
import io.fci.core.command.Command.ReportGuard;
import io.fci.core.command.Command.ReportLacks;
import io.fci.core.command.Command.ReportNetworks;
import io.fci.core.command.Command.ReportProbes;
import io.fci.core.command.Command.ReportResource;
import io.fci.core.command.Command.ResumeNode;
import io.fci.core.command.Command.TakeOffline;
import io.fci.core.command.Command.TimePassed;
import io.fci.core.command.Command.UpdateGroup;
import io.fci.core.command.Entry;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.rules.AccessRules;
import io.fci.core.rules.AuthorRules;
import io.fci.core.rules.ChildCommands;
import io.fci.core.rules.ChildRules;
import io.fci.core.rules.ClusterRules;
import io.fci.core.rules.CollationRules;
import io.fci.core.rules.CopyRules;
import io.fci.core.rules.DrainRules;
import io.fci.core.rules.FencingRules;
import io.fci.core.rules.GroupRules;
import io.fci.core.rules.HoldRules;
import io.fci.core.rules.IncidentRules;
import io.fci.core.rules.InterruptionRules;
import io.fci.core.rules.LackRules;
import io.fci.core.rules.LevelRules;
import io.fci.core.rules.MembershipRules;
import io.fci.core.rules.NodeReports;
import io.fci.core.rules.NodeRules;
import io.fci.core.rules.NotificationRules;
import io.fci.core.rules.PlannedLossRules;
import io.fci.core.rules.ProbeRules;
import io.fci.core.rules.QuotaRules;
import io.fci.core.rules.RecoveryRules;
import io.fci.core.rules.Refused;
import io.fci.core.rules.ReleaseRules;
import io.fci.core.rules.RemovalRules;
import io.fci.core.rules.RenameRules;
import io.fci.core.rules.ReportRules;
import io.fci.core.rules.RequestRules;
import io.fci.core.rules.RequirementRules;
import io.fci.core.rules.SettingsRules;
import io.fci.core.rules.SpecRules;
import io.fci.core.rules.TakeoverRules;
import io.fci.core.rules.TimeRules;
import io.fci.core.rules.Turn;
import io.fci.core.rules.WaitingGroups;
import io.fci.core.state.Drain;
import io.fci.core.state.Event;
import io.fci.core.state.Fencing;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Operation;
import io.fci.core.state.PauseState;
import io.fci.core.state.Requests;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Decides for the cluster: the next state from the present one and a log entry. The same on every replica.
public final class Cluster {
    private Cluster() {}

    /// Applies the commands of an entry in order. A refused command changes nothing; a broken rule of the core itself
    /// (an IllegalStateException) leaves the given state intact, since states are immutable.
    public static Applied apply(State state, Entry entry) {
        var current = at(state, Math.max(state.clusterTime(), entry.clusterTime()));
        var outcomes = new ArrayList<Outcome>();
        var events = new ArrayList<Event>();
        var requests = new ArrayList<AppliedRequest>();
        for (var proposal : entry.proposals()) {
            var turn = new Turn(current, current.clusterTime(), entry.wallMillis(), proposal.principal());
            var outcome = decide(turn, proposal);
            outcomes.add(outcome);
            if (outcome instanceof Outcome.Accepted accepted) {
                events.addAll(turn.events());
                if (!proposal.principal().isEmpty() && turn.state().revision() > current.revision()) {
                    requests.add(new AppliedRequest(turn.state().revision(), entry.wallMillis(), proposal));
                }
                current = remember(turn.state().with(turn.events()), proposal, accepted);
            }
        }
        return new Applied(current, outcomes, events, requests);
    }

    private static Outcome decide(Turn turn, Proposal proposal) {
        try {
            var earlier = proposal.request().flatMap(request -> remembered(turn.state(), request));
            if (earlier.isPresent()) {
                return earlier.get();
            }
            if (turn.state().clusterId().isEmpty() && !(proposal.command() instanceof ClusterInit)
                    && !(proposal.command() instanceof Barrier)) {
                throw Refused.because(NOT_INITIALIZED,
                        "the cluster is not initialised yet; wait until its nodes are up");
            }
            var refusal = LevelRules.early(turn.state(), proposal)
                    .or(() -> proposal.target().flatMap(target -> mismatch(turn.state(), target)));
            if (refusal.isPresent()) {
                return new Outcome.Refused(refusal.get());
            }
            var before = turn.state();
            var command = RequestRules.rebased(before, proposal.command());
            ChildCommands.check(before, command);
            CollationRules.discard(turn, proposal);
            run(turn, command);
            ProbeRules.settle(before, turn, command);
            WaitingGroups.settle(turn);
            ChildRules.settle(before, turn, command);
            var placed = turn.state();
            DrainRules.settle(turn);
            RequirementRules.settle(before, turn, command);
            ChildRules.settleAgain(placed, turn, command);
            MembershipRules.settle(turn);
            RecoveryRules.rememberLoweredLimit(before, turn);
            PlannedLossRules.enforce(before, turn, proposal);
            QuotaRules.enforce(before, turn, command);
            IncidentRules.assignEvents(before, turn);
            AuthorRules.assignEvents(before, turn);
            return accepted(before, turn, command);
        } catch (Refused refused) {
            return new Outcome.Refused(refused.refusal(turn.state(), Wording::ofRefusal));
        }
    }

    private static void run(Turn turn, Command command) {
        switch (command) {
            case Barrier() -> {
            }
            case Command.RecordRefusal _ -> {
                // Only the answer is remembered.
            }
            case Command.RecordBackup c -> AuthorRules.recordBackup(turn, c);
            case TimePassed c -> TimeRules.passed(turn, c);
            case ClusterInit c -> ClusterRules.init(turn, c);
            case CreateGroup c -> GroupRules.create(turn, c);
            case UpdateGroup c -> GroupRules.update(turn, c);
            case DeleteGroup c -> GroupRules.delete(turn, c);
            case BringOnline c -> ChildCommands.bringOnline(turn, c);
            case TakeOffline c -> GroupRules.takeOffline(turn, c);
            case MoveGroup c -> GroupRules.move(turn, c);
            case RenameGroup c -> RenameRules.rename(turn, c);
            case RemoveNode c -> RemovalRules.remove(turn, c);
            case RaiseLevel c -> LevelRules.raise(turn, c);
            case ClearFailures c -> ChildCommands.clear(turn, c);
            case ActOnResource c -> ChildCommands.act(turn, c);
            case Maintain c -> HoldRules.maintain(turn, c);
            case LockResource c -> HoldRules.lock(turn, c);
            case ChangeAccess c -> AccessRules.change(turn, c);
            case Command.OfMembership c -> MembershipRules.apply(turn, c);
            case Command.OfNotifications c -> NotificationRules.apply(turn, c);
            case Command.ChangeSettings c -> SettingsRules.change(turn, c);
            case Command.OfInterruptions c -> InterruptionRules.apply(turn, c);
            case Command.OfCopies c -> CopyRules.apply(turn, c);
            case GuardUp c -> NodeRules.guardUp(turn, c);
            case ReportGuard c -> NodeReports.guard(turn, c);
            case ReportConcerns c -> NodeReports.concerns(turn, c);
            case ReportNetworks c -> NodeReports.networks(turn, c);
            case ReportProbes c -> ProbeRules.report(turn, c);
            case Command.ReportRequirements c -> RequirementRules.report(turn, c);
            case ReportLacks c -> LackRules.report(turn, c);
            case DrainNode c -> DrainRules.drain(turn, c);
            case ResumeNode c -> DrainRules.resume(turn, c);
            case NodeLost c -> NodeRules.lost(turn, c);
            case Released c -> ReleaseRules.released(turn, c);
            case ReportResource c -> ReportRules.report(turn, c);
            case ConfigureFencing c -> FencingRules.configure(turn, c);
            case FenceNode c -> FencingRules.fence(turn, c);
            case FenceFailed c -> FencingRules.failed(turn, c);
            case FenceTested c -> FencingRules.tested(turn, c);
            case ConfirmDown c -> TakeoverRules.confirm(turn, c);
        }
    }

    /// Names the operation that the command began, and none that ran before: whoever waits for it must not be told the
    /// end of another one.
    private static Outcome accepted(State before, Turn turn, Command command) {
        var group = groupOf(command);
        var operation = operationOf(turn.state(), command);
        boolean begun = operation.isPresent() && !operation.equals(operationOf(before, command));
        var rollout = rolloutOf(turn.state(), command);
        return new Outcome.Accepted(turn.state().revision(), group,
                rollout.isPresent() && !rollout.equals(rolloutOf(before, command))
                        ? rollout
                        : begun ? operation : OptionalLong.empty(),
                RequestRules.receipt(before, turn.state(), command));
    }

    private static OptionalLong rolloutOf(State state, Command command) {
        return groupOf(command).filter(_ -> command instanceof UpdateGroup || command instanceof Command.ActOnResource)
                .flatMap(state::group)
                .map(group -> group.replication().rollout()).orElse(OptionalLong.empty());
    }

    private static OptionalLong operationOf(State state, Command command) {
        if (command instanceof FenceNode(var node, var incarnation, var comment)) {
            return state.node(node).flatMap(n -> n.fencing().job()).map(Fencing.Job::operation)
                    .orElse(OptionalLong.empty());
        }
        if (command instanceof Command.ChangeVoters || command instanceof Command.JoinNode) {
            // The newest one, so that a change that is complete at once is named too.
            return state.operations().values().stream().filter(each -> each.kind() == Operation.Kind.CHANGE_VOTERS)
                    .mapToLong(Operation::id).max();
        }
        if (command instanceof DrainNode drain) {
            // Also one that was over at once: who asked is told how.
            return state.node(drain.node()).flatMap(n -> n.pauseState().paused()).flatMap(PauseState.Paused::drain)
                    .map(Drain::operation)
                    .orElse(OptionalLong.empty());
        }
        return groupOf(command).flatMap(state::group).map(Group::operation).orElse(OptionalLong.empty());
    }

    private static Optional<GroupName> groupOf(Command command) {
        return switch (command) {
            case CreateGroup c -> Optional.of(c.group());
            case UpdateGroup c -> Optional.of(c.group());
            case DeleteGroup c -> Optional.of(c.group());
            case BringOnline c -> Optional.of(c.group());
            case TakeOffline c -> Optional.of(c.group());
            case MoveGroup c -> Optional.of(c.group());
            case RenameGroup c -> Optional.of(c.to());
            case ClearFailures c -> Optional.of(c.group());
            case Command.AcceptDataLoss c -> Optional.of(c.group());
            case ActOnResource c -> Optional.of(c.group());
            case LockResource c -> Optional.of(c.group());
            case Maintain c -> switch (c.subject()) {
                case Maintain.Subject.OfGroup(var group) -> Optional.of(group);
                case Maintain.Subject.OfResource(var group, var _) -> Optional.of(group);
                case Maintain.Subject.OfNode _ -> Optional.empty();
            };
            case Barrier _,Command.RecordRefusal _,TimePassed _,ClusterInit _,RaiseLevel _ -> Optional.empty();
            case ChangeAccess _,Command.ChangeSettings _,Command.OfNotifications _ -> Optional.empty();
            case Command.RecordBackup _ -> Optional.empty();
            case Command.OfMembership _,RemoveNode _,DrainNode _,ResumeNode _ -> Optional.empty();
            case GuardUp _,NodeLost _,Command.OfInterruptions _ -> Optional.empty();
            case ReportGuard _,ReportConcerns _,ReportNetworks _,ReportLacks _,ReportProbes _ -> Optional.empty();
            case Command.ReportRequirements _,ReportResource _,Released _,Command.OfCopies _ -> Optional.empty();
            case ConfigureFencing _,FenceNode _,FenceFailed _,FenceTested _,ConfirmDown _ -> Optional.empty();
        };
    }

    /// The outcome that a request gets because its id is remembered; empty: the id is new.
    public static Optional<Outcome> remembered(State state, Proposal.Request request) {
        return RequestRules.remembered(state, request);
    }

    /// Why the group that has the target's name is another one; empty if it is the same, or if there is none.
    public static Optional<Refusal> mismatch(State state, Proposal.Target target) {
        return RequestRules.mismatch(state, target);
    }

    private static State remember(State state, Proposal proposal, Outcome.Accepted accepted) {
        if (proposal.request().isEmpty()) {
            return state;
        }
        var request = proposal.request().get();
        if (state.requests().answer(request.id()).isPresent()) {
            return state;
        }
        var answer = new Requests.Answer(request.digest(), accepted.revision(), accepted.group(), accepted.operation(),
                accepted.receipt(), proposal.command() instanceof Command.RecordRefusal(var refusal)
                        ? Optional.of(refusal)
                        : Optional.empty());
        return state.toBuilder().requests(state.requests().with(request.id(), answer)).build();
    }

    private static State at(State state, long clusterTime) {
        return clusterTime == state.clusterTime()
                ? state
                : state.toBuilder().clusterTime(clusterTime).build();
    }

    /// Why the command may not even be in the log: some node may run a release that could not read it.
    public static Optional<Refusal> early(State state, Proposal proposal) {
        return LevelRules.early(state, proposal).or(() -> LevelRules.earlyChildName(state, proposal));
    }

    /// Everything that is wrong with a specification, each as it would be refused; empty: it could be stored.
    ///
    /// @param self the group it is for, new or not
    public static List<Refusal> objections(State state, GroupName self, GroupSpec spec) {
        var create = new Command.CreateGroup(self, spec, Sorted.empty(), Group.Desired.OFFLINE);
        return Stream.concat(LevelRules.early(state, Proposal.of(create)).stream(),
                SpecRules.objections(state, self, spec).stream()
                        .map(refused -> refused.refusal(state, Wording::ofRefusal)))
                .toList();
    }

    /// Why the quota has no room for a new or updated group; empty if it has.
    public static Optional<Refusal> overQuota(State state, GroupName name, GroupSpec spec, Map<String, String> labels) {
        return QuotaRules.objection(state, name, spec, labels);
    }

    /// The state for a dry run that disregards these groups. The command's own group stays.
    public static State withoutOthers(State state, Command command, List<GroupName> ignored) {
        var groups = state.groups();
        for (var name : ignored) {
            if (!groupOf(command).equals(Optional.of(name))) {
                groups = groups.without(name);
            }
        }
        return state.withGroups(groups);
    }

    /// What the command would be answered now, changing nothing. For dry runs.
    public static Applied rehearse(State state, Proposal proposal, long wallMillis) {
        return apply(state, new Entry(state.clusterTime(), wallMillis, List.of(proposal)));
    }
}
