package io.fci.core.health;

import io.fci.core.health.LocalView.Contact;
import io.fci.core.health.Problem.Subject;
import io.fci.core.placement.Majority;
import io.fci.core.state.GroupName;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/// The one health result that the API, the command, the dashboard and the metrics show.
///
/// @param problems critical ones first; within a severity, those of nodes come before the groups that they affect
/// @param reminders empty unless the state is current
public record ClusterHealth(Verdict verdict, List<Problem> problems, List<HealthReminder> reminders) {
    public enum Verdict {
        OK, DEGRADED, NO_QUORUM, UNKNOWN
    }

    public ClusterHealth {
        problems = List.copyOf(problems);
        reminders = List.copyOf(reminders);
    }

    /// The problems that follow from one revision alone. Finding them places every group, so callers keep the result.
    public record Survey(State state, List<Problem> problems) {
        public static Survey of(State state) {
            var problems = new ArrayList<>(NodeProblems.of(state));
            boolean expectStandby = !NodeProblems.isQuorumAtRisk(state);
            var times = new EventTimes(state);
            state.groups().withoutChildren()
                    .forEach(group -> problems.addAll(GroupProblems.of(state, times, group, expectStandby)));
            problems.addAll(ServiceProblems.of(state));
            problems.addAll(NotificationProblems.of(state, times));
            return new Survey(state, List.copyOf(problems));
        }
    }

    /// @param groups selects the groups whose problems count
    public static ClusterHealth of(Survey survey, LocalView view, Predicate<GroupName> groups) {
        var all = new ArrayList<Problem>();
        view.logFaults().contradictions().forEach(contradiction -> all.add(contradiction.problem()));
        if (view.contact() instanceof Contact.NoQuorum lost) {
            all.add(noQuorum(survey.state(), view, lost));
        }
        view.suspension().ifPresent(suspension -> all.add(new Problem(ProblemCode.LEASE_SUSPENDED,
                Subject.of(view.node()), view.wall() - suspension.elapsedMillis(),
                "the lease of " + view.node() + " is suspended, so none of its groups runs: " + suspension.reason(),
                "restore the contact between " + view.node() + " and the voters")));
        // The rules may also fail on the report that would tell the other nodes.
        view.ruleFailures().stream()
                .filter(text -> survey.problems().stream().noneMatch(known -> known.message().equals(text)))
                .forEach(text -> all.add(NodeProblems.ruleFailed(view.node(), text, Problem.UNKNOWN)));
        boolean quorumLost = view.contact() instanceof Contact.NoQuorum;
        survey.problems().stream().filter(problem -> !(quorumLost && problem.code() == ProblemCode.QUORUM_AT_RISK))
                .forEach(all::add);
        all.addAll(CrashLoops.of(survey.state(), view.clusterTime()));
        var problems = all.stream().filter(problem -> problem.subject().group().map(groups::test).orElse(true))
                .sorted(Comparator.comparing(problem -> problem.code().severity())).toList();
        var reminders = view.contact() instanceof Contact.Current
                ? UserExpiry.reminders(survey.state().access(), view.wall())
                : List.<HealthReminder>of();
        return new ClusterHealth(switch (view.contact()) {
            case Contact.NoQuorum _ -> Verdict.NO_QUORUM;
            case Contact.Behind _ -> Verdict.UNKNOWN;
            case Contact.Current _ when survey.state().clusterId().isEmpty() -> Verdict.UNKNOWN;
            case Contact.Current _ -> problems.isEmpty() ? Verdict.OK : Verdict.DEGRADED;
        }, problems, reminders);
    }

    private static Problem noQuorum(State state, LocalView view, Contact.NoQuorum lost) {
        var missing = lost.unreachable().stream().filter(state.voters()::contains).sorted().toList();
        var votes = state.voters().isEmpty()
                ? ""
                : " (" + state.majority() + " of " + state.voters().size() + " voters are needed)";
        var cause = lost.obstacle().map(why -> ": " + why)
                .orElse(missing.isEmpty() ? "" : ": no reply from " + Majority.list(missing, "and"));
        var remedy = missing.isEmpty() || lost.obstacle().isPresent()
                ? "check the fci service and its log on each voter, and the network between them"
                : "start " + Majority.list(missing, "or") + ", or repair the network; only if too many voters are gone"
                        + " for good, see 'fci help recover'";
        var faults = view.logFaults();
        if (faults.contradictionOf(view.node()).isPresent()) {
            cause = ": its Raft log contradicts the cluster's";
            remedy = "resolve the contradiction first";
        } else if (faults.deadlock().isPresent()) {
            cause = ": " + faults.deadlock().get().cause();
            remedy = faults.deadlock().get().remedy();
        }
        return new Problem(ProblemCode.NO_QUORUM, Subject.CLUSTER,
                lost.silentMillis() < 0 ? Problem.UNKNOWN : view.wall() - lost.silentMillis(),
                view.node() + " cannot reach a quorum" + votes + cause, remedy);
    }
}
