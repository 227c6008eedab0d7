package io.fci.core.health;

import io.fci.core.explain.CopySummary;
import io.fci.core.explain.CopyView;
import io.fci.core.explain.GroupFailure;
import io.fci.core.explain.ObservedVerdicts;
import io.fci.core.explain.Waits;
import io.fci.core.health.Problem.Subject;
import io.fci.core.placement.Placement;
import io.fci.core.placement.ProbeResults;
import io.fci.core.placement.RequirementResults;
import io.fci.core.placement.RollingUpdate;
import io.fci.core.placement.Shutdown;
import io.fci.core.placement.StartOrder;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.EventCode;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.PauseState;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.ResourceState;
import io.fci.core.state.SharedStorage;
import io.fci.core.state.State;
import io.fci.core.state.UnexaminedAgents;
import io.fci.core.status.CopyStates;
import io.fci.core.status.GroupStates;
import io.fci.core.status.ObservedStates;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The problems of one group.
final class GroupProblems {
    private static final int MAX_LISTED = 6;
    /// Set by the command; see `docs/development/resources.md#order-of-changes`.
    private static final String EXCHANGE_LABEL = "fci.io/apply-exchange";

    private final State state;
    private final EventTimes times;
    private final Group group;
    private final GroupName name;
    private final List<Problem> problems = new ArrayList<>();

    private GroupProblems(State state, EventTimes times, Group group) {
        this.state = state;
        this.times = times;
        this.group = group;
        this.name = group.name();
    }

    /// @param expectStandby false if no group can have one, which is one problem of the cluster
    static List<Problem> of(State state, EventTimes times, Group group, boolean expectStandby) {
        var found = new GroupProblems(state, times, group);
        var requirement = RequirementResults.warning(state, group);
        var commitsWait = CopySummary.waitingCommits(state, group);
        if (commitsWait.isPresent() && CopySummary.hasStalledPrimary(state, group)) {
            found.add(ProblemCode.COMMITS_WAIT, Problem.UNKNOWN, "is stalled: " + commitsWait.get(),
                    "repair the storage; the group fails over once the volumes of enough other copies work");
        } else if (commitsWait.isPresent()) {
            found.add(ProblemCode.COMMITS_WAIT, Problem.UNKNOWN, "is stalled: " + commitsWait.get(),
                    ChildGroups.of(state, group).stream().flatMap(child -> found.resumption(child).stream())
                            .findFirst().orElse("bring a copy back") + ", or lower replication.min_copies");
        } else {
            found.availability(expectStandby && requirement.isEmpty() && !group.spec().hasChildren());
            found.copies(expectStandby);
        }
        requirement.ifPresent(why -> found.problems.add(new Problem(ProblemCode.REQUIREMENT_FAILED,
                Subject.of(group.name()), found.requirementFailedSince(), group.name() + ": " + Wording.of(why),
                "repair what the requirement checks; 'fci status " + group.name() + "' shows each node's result")));
        found.probeFindings();
        found.uncoveredResources();
        found.problems.addAll(CopyProblems.of(state, group));
        return found.problems.stream().map(found::sinceCreation).toList();
    }

    /// The cause may be older than the group, or belong to an earlier group of that name.
    private Problem sinceCreation(Problem problem) {
        return problem.sinceWall() == Problem.UNKNOWN
                ? problem
                : new Problem(problem.code(), problem.subject(),
                        Math.max(problem.sinceWall(), group.versions().createdWall()), problem.message(),
                        problem.remedy());
    }

    private void availability(boolean expectStandby) {
        var summary = GroupStates.shown(state, group);
        var failure = GroupFailure.of(state, group, summary);
        switch (summary) {
            case FAILED -> add(ProblemCode.GROUP_FAILED, downSince(), "has failed" + cause(failure),
                    "find the cause in 'fci history " + name + "', correct it, and run 'fci clear " + name + "'");
            case BLOCKED -> add(ProblemCode.GROUP_BLOCKED,
                    failure.filter(each -> each.reason() == GroupFailure.Reason.OWNER_QUIET).isPresent()
                            ? unknownSince()
                            : downSince(),
                    "is blocked" + cause(failure), explain());
            case RECOVERING -> recovering(group.waiting().orElseThrow());
            case STARTING -> changing("starting");
            case STOPPING -> changing("stopping");
            case ONLINE, PARTIAL -> failure.ifPresentOrElse(this::impaired, () -> online(expectStandby));
            case OFFLINE -> stoppedByApply();
        }
    }

    /// The failed instance may be online between two crashes.
    private void failedUpdate() {
        if (RollingUpdate.unfinished(state, group).map(Operation::progress)
                .orElse(null) instanceof Operation.Progress.Failed(var why)) {
            var outdated = RollingUpdate.awaited(state, group).filter(child -> RollingUpdate.isOutdated(group, child))
                    .map(child -> ChildGroups.nodeOf(child).value()).toList();
            if (!outdated.isEmpty()) {
                add(ProblemCode.UPDATE_FAILED, Problem.UNKNOWN, "still has its previous definition on "
                        + abbreviated(outdated, ", ") + ", because its update has failed: " + Wording.of(why),
                        "correct the definition, or repair the node and run 'fci clear " + name + "'");
            }
        }
    }

    /// A group on every node is complete without the nodes that are down or drained; replicated data is not.
    private void copies(boolean expectStandby) {
        if (!group.spec().hasChildren() || GroupStates.shown(state, group) != GroupStates.GroupState.ONLINE) {
            return;
        }
        failedUpdate();
        var incomplete = CopyView.of(state, group).stream()
                .filter(copy -> !copy.isComplete() && (group.spec().role().isPresent()
                        || ChildGroups.isExpected(state, ChildGroups.on(state, group, copy.node()).orElseThrow())))
                .toList();
        if (!incomplete.isEmpty()) {
            var ofData = incomplete.size() == 1 ? "has an incomplete copy: " : "has incomplete copies: ";
            var what = group.spec().everyNode() ? "is not online on every node: " : ofData;
            add(ProblemCode.COPY_INCOMPLETE, Problem.UNKNOWN,
                    what + abbreviated(incomplete.stream().map(CopyView::sentence).toList(), "; "),
                    remedy(incomplete.getFirst()));
        } else if (expectStandby && group.owner().isPresent() && Placement.standby(state, group).isEmpty()) {
            noStandby();
        }
    }

    /// Nobody asked for this group to be offline, and an interrupted run leaves it so.
    private void stoppedByApply() {
        if (group.desired() == Group.Desired.OFFLINE && "stopped".equals(group.labels().get(EXCHANGE_LABEL))) {
            add(ProblemCode.GROUP_STOPPED_BY_APPLY, downSince(), "was stopped by 'fci apply' to exchange resources",
                    "if that run has ended, repeat it");
        }
    }

    private static String cause(Optional<GroupFailure> failure) {
        return failure.map(each -> ": " + each.message()).orElse("");
    }

    private void recovering(Ownership.Waiting waiting) {
        add(ProblemCode.GROUP_RECOVERING, waiting.sinceWall(), "is recovering: " + Waits.sentence(state, waiting),
                "if you have verified that " + waiting.node() + " is off, run 'fci node confirm-down " + waiting.node()
                        + "'");
    }

    /// A planned change that makes progress is no outage. Its timeouts turn it into one if it hangs.
    private void changing(String verb) {
        var operation = state.operation(group.operation()).filter(Operation::isRunning);
        var wait = group.deferredStart().isPresent()
                ? Optional.of(StartOrder.awaited(state, group))
                : ProbeResults.hold(state, group);
        boolean held = group.owner().isEmpty() || (wait.isPresent() && ProbeResults.pending(state, group).isEmpty());
        boolean planned = group.desired() == Group.Desired.OFFLINE
                || (!held && operation.filter(each -> each.cause().isPlanned()).isPresent());
        add(planned ? ProblemCode.GROUP_CHANGING : ProblemCode.GROUP_DOWN, downSince(),
                "is " + verb + group.owner().map(owner -> " on " + owner.node()).orElse("")
                        + operation.map(each -> " (" + Wording.of(each.message()) + ")").orElse("")
                        + wait.map(why -> "; " + Wording.of(why)).orElse(""),
                "if this lasts, " + explain());
    }

    private void impaired(GroupFailure failure) {
        var owner = group.owner().orElseThrow().node();
        boolean cutOff = failure.reason() == GroupFailure.Reason.OWNER_CUT_OFF;
        add(cutOff ? ProblemCode.GROUP_UNREACHABLE : ProblemCode.GROUP_UNMONITORED,
                times.of(cutOff ? EventCode.NODE_NETWORK_LOST : EventCode.NODE_UNATTENDED, owner),
                runs() + failure.message(),
                "repair the " + (cutOff ? "network" : "daemon") + " of " + owner);
    }

    private void online(boolean expectStandby) {
        for (var resource : group.resources().keySet()) {
            ObservedStates.exit(state, group, resource).ifPresent(exit -> problems.add(new Problem(
                    ProblemCode.RESOURCE_EXITED, Subject.of(name, resource),
                    ObservedStates.exitWall(state, group, resource).orElse(Problem.UNKNOWN),
                    name + " is in maintenance, and " + resource + " has exited: " + exit.details(),
                    "end the maintenance, so that FCI restarts it" + (group.spec().role()
                            .filter(role -> role.name().equals(resource)).isPresent() ? " or fails over" : ""))));
        }
        if (expectStandby && Placement.standby(state, group).isEmpty()) {
            noStandby();
        }
    }

    private void noStandby() {
        add(ProblemCode.NO_STANDBY, withoutStandbySince(), runs() + whyNoStandby(), explain());
    }

    private String runs() {
        return ObservedStates.exited(state, group).isEmpty() ? "is online, but " : "is in maintenance, and ";
    }

    /// Known only if each other possible owner is down or paused. The group may have come online later.
    private long withoutStandbySince() {
        var owner = group.owner().orElseThrow().node();
        var since = state.nodes().values().stream()
                .filter(node -> node.mayHost(group.spec()) && !node.name().equals(owner))
                .map(node -> node.pauseState().paused().map(PauseState.Paused::sinceWall)
                        .orElse(node.isUp() ? Problem.UNKNOWN : node.lease().since().wall()))
                .toList();
        long online = group.resources().values().stream().mapToLong(ResourceState::sinceWall).min().orElse(0);
        return since.isEmpty() || since.contains(Problem.UNKNOWN)
                ? Problem.UNKNOWN
                : since.stream().reduce(online, Math::max);
    }

    /// Non-voters may run a group, but cannot take it over from the only voter.
    private String whyNoStandby() {
        var owner = group.owner().orElseThrow().node();
        if (state.nodes().size() > 1 && state.voters().size() == 1 && state.voters().contains(owner)) {
            return "cannot fail over: its owner " + owner + " is the only voter";
        }
        var obstacles = ObservedVerdicts.of(state, name, group.spec()).stream()
                .filter(each -> group.spec().mayRunOn(each.node()) && !each.node().equals(owner))
                .flatMap(each -> each.obstacle().map(why -> each.node() + " " + Wording.of(why)).stream()).toList();
        return "no other node may run it" + (obstacles.isEmpty() ? "" : ": " + abbreviated(obstacles, "; "));
    }

    private void probeFindings() {
        for (var report : ProbeResults.all(state, group)) {
            var finding = report.finding();
            // A blocked group has named the cause in its own problem.
            if (group.owner().isPresent() || group.waiting().isPresent() || !finding.blocksStart()) {
                problems.add(new Problem(ProblemCode.PROBE_FINDING, Subject.of(name, finding.resource()),
                        times.of(EventCode.PROBE_FINDING, name),
                        name + "/" + finding.resource() + ": " + report.node() + " " + finding.message()
                                + (finding.blocksStart() ? "; failover is blocked" : ""),
                        switch (finding.kind()) {
                            case ACTIVE -> "stop that stray on " + report.node();
                            case UNKNOWN, PROBE_FAILED -> "correct what makes the probe fail on " + report.node();
                            case UNCONTAINED -> "change the resource so that FCI starts all of its processes";
                        }));
            }
        }
    }

    private void uncoveredResources() {
        if (group.desired() == Group.Desired.OFFLINE) {
            return;
        }
        for (var resource : group.probes().uncovered()) {
            boolean disk = SharedStorage.isDisk(group.spec(), resource);
            problems.add(new Problem(ProblemCode.FENCING_REQUIRED, Subject.of(name, resource), Problem.UNKNOWN,
                    Wording.of((disk ? MessageCode.ON_SHARED_DISK : MessageCode.RUNS_OUTSIDE_LEASE).of(resource, name)),
                    "set the takeover policy to lease-and-fence or manual" + (disk
                            ? ""
                            : ", or set safe_without_fencing on " + resource + " if a second instance does no harm,"
                                    + " and move the group")));
        }
        // Any other agent is starting, and will be examined in a moment.
        UnexaminedAgents.of(state, group).stream().map(ResourceSpec::name)
                .filter(agent -> group.kept().contains(agent) || group.resource(agent).rests()
                        || !UnexaminedAgents.isConclusive(group, agent))
                .forEach(agent -> problems.add(new Problem(ProblemCode.FENCING_REQUIRED, Subject.of(name, agent),
                        Problem.UNKNOWN, agent + " of " + name + " has not yet been seen to run under the lease, so the"
                                + " group fails over only after fencing or confirmation",
                        "let FCI start " + agent + " once outside maintenance, or remove it and move the group")));
    }

    private long requirementFailedSince() {
        return group.requirements().resultsOf(group.owner().orElseThrow().node()).values().stream()
                .filter(result -> !result.passing()).mapToLong(result -> result.since().wall()).min()
                .orElse(Problem.UNKNOWN);
    }

    private long unknownSince() {
        return (group.spec().everyNode() ? ChildGroups.of(state, group) : List.of(group)).stream()
                .filter(each -> GroupStates.unknown(state, each).isPresent()).flatMap(each -> each.owner().stream())
                .mapToLong(owner -> times.of(EventCode.GUARD_QUIET, owner.node())).max().orElse(Problem.UNKNOWN);
    }

    /// An outage continues through every attempt to end it.
    private long downSince() {
        if (group.spec().everyNode() && state.operation(group.operation()).filter(Operation::isRunning).isEmpty()) {
            // It has been down since its last copy stopped.
            return ChildGroups.of(state, group).stream()
                    .mapToLong(child -> new GroupProblems(state, times, child).downSince()).max()
                    .orElse(Problem.UNKNOWN);
        }
        return state.operation(group.operation()).filter(each -> each.outage().millis().isEmpty()
                && (each.isRunning() || each.outage().from().isPresent())).map(operation -> {
                    var started = operation.course().started();
                    return started.wall() - started.clusterTime()
                            + operation.outage().from().orElse(started.clusterTime());
                }).orElseGet(() -> group.resources().values().stream().mapToLong(ResourceState::sinceWall).max()
                        .orElse(Problem.UNKNOWN));
    }

    private String explain() {
        return "run 'fci explain " + name + "'";
    }

    static String abbreviated(List<String> items, String separator) {
        int shown = items.size() <= MAX_LISTED ? items.size() : MAX_LISTED / 2;
        return String.join(separator, items.subList(0, shown))
                + (shown < items.size() ? separator + "+" + (items.size() - shown) : "");
    }

    private void add(ProblemCode code, long sinceWall, String predicate, String remedy) {
        problems.add(new Problem(code, Subject.of(name), sinceWall, name + " " + predicate, remedy));
    }

    private String remedy(CopyView copy) {
        if (CopyStates.hasFault(state, group, copy.node(), CopyFacts.Fault.CERTIFICATE_REJECTED)) {
            return "install a valid certificate on " + copy.node() + ", and reload its server";
        }
        if (CopyStates.hasFault(state, group, copy.node(), CopyFacts.Fault.DATA_UNREADABLE)) {
            boolean mayErase = copy.role() == CopyView.Role.STANDBY && copy.condition() != CopyView.Condition.KEPT;
            return "repair the files on " + copy.node()
                    + (mayErase ? ", or run 'fci rebuild " + name + " " + copy.node() + "'" : "");
        }
        if (!copy.volumeWorks()) {
            return "repair the data volume on " + copy.node();
        }
        return switch (copy.condition()) {
            case KEPT -> "salvage what you need on "
                    + CopyStates.keptWithMoreData(state, group, copy.node())
                            .map(other -> other + ", which has more data, and on ").orElse("")
                    + copy.node() + "; then 'fci rebuild " + name + " " + copy.node() + "' erases it";
            case NODE_DOWN -> "bring " + copy.node() + " back";
            default -> ChildGroups.on(state, group, copy.node()).flatMap(this::resumption)
                    .orElse("if this lasts, run 'fci logs " + name.on(copy.node()) + "'");
        };
    }

    /// A paused node starts no copy, not even one for which commits wait.
    private Optional<String> resumption(Group child) {
        return state.node(ChildGroups.nodeOf(child))
                .filter(node -> node.isUp() && !ChildGroups.isExpected(state, child))
                .map(node -> Shutdown.isMarked(state, node)
                        ? "start " + node.name() + " again after its shutdown"
                        : "run 'fci resume " + node.name() + "'");
    }
}
