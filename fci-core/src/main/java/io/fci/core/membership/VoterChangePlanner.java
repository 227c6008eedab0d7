package io.fci.core.membership;

import io.fci.core.command.Command;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.state.VoterChange;
import java.util.Comparator;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Gives the leader its next step towards the wanted voters. It keeps no memory, so a new leader continues at once.
public final class VoterChangePlanner {
    /// Long enough for a new voter to restart its daemon and receive a snapshot.
    public static final long STEP_TIMEOUT_MILLIS = 60_000;
    /// For a demotion that Raft cannot adopt because the remaining voters have no quorum. Groups stop meanwhile, so this
    /// only allows for an election or the restart of a daemon.
    private static final long DEMOTION_TIMEOUT_MILLIS = 5_000;
    private static final int MAX_REVERSALS = 3;

    private VoterChangePlanner() {}

    /// @param following the voters and non-voters that follow the log; the leader need not be listed
    /// @param now cluster time
    /// @param catchUpFailed Raft could not add the voter of the present version
    public record View(State state, NodeName leader, Set<NodeName> following, long now, boolean catchUpFailed) {}

    public static VoterStep next(View view) {
        var state = view.state();
        var following = new TreeSet<>(view.following());
        following.add(view.leader());
        var readiness = new VoterReadiness(state, following);
        if (mustGoBack(view, readiness)) {
            return new VoterStep.Propose(
                    new Command.SetVoters(state.voterVersion(), state.membership().voters().previous()));
        }
        var step = state.membership().voters().raftFollows()
                ? state.membership().wanted().map(wanted -> advance(view, readiness, wanted))
                        .orElseGet(() -> settle(state))
                : configureRaft(view, readiness);
        return state.membership().wanted().filter(wanted -> view.now() >= wanted.deadline())
                .flatMap(wanted -> timedOut(wanted, step)).orElse(step);
    }

    private static Optional<VoterStep> timedOut(VoterChange wanted, VoterStep step) {
        Optional<Message> why = switch (step) {
            case VoterStep.Wait wait -> Optional.of(wait.why());
            case VoterStep.TransferLeadership(var to) -> Optional.of(MessageCode.AWAITS_TRANSFER.of(to));
            case VoterStep.ConfigureRaft raft ->
                Optional.of(MessageCode.AWAITS_RAFT.of(MessageCode.ITEMS.join(raft.raftIds().keySet())));
            case VoterStep.Done _,VoterStep.Propose _ -> Optional.empty();
        };
        return why.map(reason -> abandon(wanted, MessageCode.VOTER_CHANGE_TIMED_OUT.of(reason)));
    }

    private static boolean mustGoBack(View view, VoterReadiness readiness) {
        var state = view.state();
        var configuration = state.membership().voters();
        if (configuration.previous().isEmpty()) {
            return false;
        }
        long elapsed = view.now() - configuration.changedAt();
        var catchingUp = catchingUp(state);
        if (catchingUp.isPresent()) {
            return elapsed >= STEP_TIMEOUT_MILLIS || view.catchUpFailed() || !catchingUp.get().isUp();
        }
        boolean onlyPreviousReady = readiness.missingQuorum(state.voters()).isPresent()
                && readiness.missingQuorum(configuration.previous()).isEmpty();
        // While the voters have no quorum, nodes lose their leases and cannot come up, so none of them may be ready.
        boolean onlyPreviousFollow = !quorumFollows(readiness, state.voters())
                && quorumFollows(readiness, configuration.previous());
        boolean demotionPending = !configuration.raftFollows() && configuration.previous().containsAll(state.voters());
        return elapsed >= (demotionPending ? DEMOTION_TIMEOUT_MILLIS : STEP_TIMEOUT_MILLIS)
                && (onlyPreviousReady || onlyPreviousFollow);
    }

    /// The voter that the present step adds, until Raft has adopted it.
    public static Optional<Node> catchingUp(State state) {
        var configuration = state.membership().voters();
        return state.nodes().values().stream().filter(node -> node.voter() && !configuration.raftFollows()
                && node.membership().raftSince().equals(OptionalLong.of(configuration.version()))).findFirst();
    }

    private static boolean quorumFollows(VoterReadiness readiness, SortedSet<NodeName> voters) {
        return voters.stream().filter(readiness.following()::contains).count() > voters.size() / 2;
    }

    private static VoterStep configureRaft(View view, VoterReadiness readiness) {
        var state = view.state();
        var voters = state.voters();
        // Raft cannot take back a configuration whose quorum is absent. It catches up a new voter before it counts it.
        var missing = readiness.missingQuorum(voters);
        if (!quorumFollows(readiness, voters) && state.membership().voters().previous().containsAll(voters)) {
            return new VoterStep.Wait(missing.orElseThrow());
        }
        if (!voters.contains(view.leader())) {
            return transfer(view, readiness, voters);
        }
        var ids = new TreeMap<NodeName, String>();
        voters.forEach(voter -> ids.put(voter, state.nodes().get(voter).raftId().orElseThrow()));
        return new VoterStep.ConfigureRaft(state.voterVersion(), ids);
    }

    /// Before the first change, nodes that are not enrolled never report, and nothing waits for them.
    private static VoterStep settle(State state) {
        return state.membership().voters().previous().isEmpty() ? new VoterStep.Done() : awaitCounts(state);
    }

    private static VoterStep awaitCounts(State state) {
        return new VoterStep.Wait(MessageCode.AWAITS_COUNTS.of(MessageCode.ITEMS.join(state.notCounting())));
    }

    private static VoterStep advance(View view, VoterReadiness readiness, VoterChange wanted) {
        var state = view.state();
        var voters = state.voters();
        if (wanted.reversals() >= MAX_REVERSALS) {
            return abandon(wanted, MessageCode.VOTER_CHANGE_REVERSED.of(wanted.reversals()));
        }
        var undone = requestedReversal(state, wanted);
        if (voters.equals(wanted.target())
                || (undone.isEmpty() && !state.isSettled() && state.notEnrolled().isEmpty())) {
            return awaitCounts(state);
        }
        var changed = undone
                .orElseGet(() -> readiness.nextToChange(voters, wanted.target(), Optional.of(view.leader())));
        var blocked = readiness.blockedStep(voters, wanted.target(), changed);
        if (blocked.isPresent()) {
            return new VoterStep.Wait(blocked.get().why());
        }
        var next = VoterReadiness.toggled(voters, changed);
        return next.contains(view.leader())
                ? new VoterStep.Propose(new Command.SetVoters(state.voterVersion(), next))
                : transfer(view, readiness, next);
    }

    /// The node of an unsettled step that the request takes back. That must not wait for the step to settle, which never
    /// happens if a holder cannot reach the new voters. The retry of a step that the planner took back itself does wait.
    private static Optional<NodeName> requestedReversal(State state, VoterChange wanted) {
        var previous = state.membership().voters().previous();
        if (previous.isEmpty() || wanted.reversals() > 0) {
            return Optional.empty();
        }
        return VoterReadiness.difference(previous, state.voters()).stream()
                .filter(node -> wanted.target().contains(node) == previous.contains(node)).findFirst();
    }

    /// Prefers a node that stays a voter, and a host to a witness.
    private static VoterStep transfer(View view, VoterReadiness readiness, SortedSet<NodeName> voters) {
        var state = view.state();
        var target = state.membership().wanted().map(VoterChange::target).orElse(voters);
        return voters.stream().filter(readiness.following()::contains)
                .min(Comparator.<NodeName, Boolean>comparing(node -> !readiness.isReady(node))
                        .thenComparing(node -> !target.contains(node))
                        .thenComparing(node -> state.nodes().get(node).witness()))
                .<VoterStep>map(VoterStep.TransferLeadership::new)
                .orElseGet(() -> new VoterStep.Wait(readiness.obstacles(voters)));
    }

    private static VoterStep abandon(VoterChange wanted, Message why) {
        return new VoterStep.Propose(new Command.AbandonVoterChange(wanted.operation(), why));
    }
}
