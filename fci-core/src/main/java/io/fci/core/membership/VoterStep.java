package io.fci.core.membership;

import io.fci.core.command.Command;
import io.fci.core.state.Message;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import java.util.SortedMap;

/// What the leader does next about the voters.
public sealed interface VoterStep {
    /// No change is wanted or under way.
    record Done() implements VoterStep {}

    record Wait(Message why) implements VoterStep {}

    /// @param command [Command.SetVoters], forward or back, or [Command.AbandonVoterChange]
    record Propose(Command command) implements VoterStep {}

    /// The leader is about to lose its vote.
    record TransferLeadership(NodeName to) implements VoterStep {}

    /// Make Raft's configuration equal to these voters, then propose [Command.RaftFollows].
    record ConfigureRaft(long version, SortedMap<NodeName, String> raftIds) implements VoterStep {
        public ConfigureRaft {
            raftIds = Sorted.copyOf(raftIds);
        }
    }
}
