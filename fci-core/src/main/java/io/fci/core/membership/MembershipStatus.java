package io.fci.core.membership;

import io.fci.core.placement.Majority;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.state.VoterChange;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;

/// What the status shows about the voters.
///
/// @param pending empty if no change is wanted or under way
public record MembershipStatus(int voters, int failuresTolerated, Optional<Pending> pending, List<Message> warnings) {
    /// @param operation empty if the change was cancelled or failed, and its last step has yet to settle
    /// @param waitingFor the nodes that hold the change up; empty if it waits for the leader
    public record Pending(SortedSet<NodeName> target, OptionalLong operation, List<NodeName> waitingFor,
            Message reason) {}

    public static MembershipStatus of(State state) {
        var pending = pending(state);
        return new MembershipStatus(state.voters().size(), Majority.failuresTolerated(state), pending,
                warnings(state, pending.map(Pending::target).orElseGet(state::voters)));
    }

    private static Optional<Pending> pending(State state) {
        var wanted = state.membership().wanted();
        if (wanted.isEmpty() && state.membership().voters().previous().isEmpty()) {
            return Optional.empty();
        }
        var target = wanted.map(VoterChange::target).orElseGet(state::voters);
        var blocked = blockedStep(state, target);
        return Optional.of(new Pending(target, wanted.stream().mapToLong(VoterChange::operation).findFirst(),
                blocked.nodes(), blocked.why()));
    }

    private static VoterReadiness.BlockedStep blockedStep(State state, SortedSet<NodeName> target) {
        var voters = state.voters();
        var configuration = state.membership().voters();
        if (!configuration.raftFollows()) {
            return new VoterReadiness.BlockedStep(VoterReadiness.missingFrom(configuration.previous(), voters),
                    MessageCode.AWAITS_RAFT.of(MessageCode.ITEMS.join(voters)));
        }
        if (voters.equals(target) || (!state.isSettled() && state.notEnrolled().isEmpty())) {
            return new VoterReadiness.BlockedStep(state.notCounting(),
                    MessageCode.AWAITS_COUNTS.of(MessageCode.ITEMS.join(state.notCounting())));
        }
        var readiness = VoterReadiness.of(state);
        var changed = readiness.nextToChange(voters, target, Optional.empty());
        return readiness.blockedStep(voters, target, changed)
                .orElseGet(() -> new VoterReadiness.BlockedStep(List.of(), MessageCode.AWAITS_LEADER.of(changed)));
    }

    /// About the voters that the cluster will have, because every longer change passes through even numbers.
    private static List<Message> warnings(State state, SortedSet<NodeName> voters) {
        if (voters.size() == 1 && state.nodes().size() > 1) {
            return List.of((state.nodes().size() == 2 ? MessageCode.SINGLE_VOTER : MessageCode.SINGLE_VOTER_OF_MANY)
                    .of(voters.getFirst()));
        }
        return !voters.isEmpty() && voters.size() % 2 == 0
                ? List.of(MessageCode.EVEN_VOTERS.of(voters.size(), voters.size() - 1))
                : List.of();
    }
}
