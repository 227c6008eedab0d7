package io.fci.core.command;

import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import java.util.List;
import java.util.SortedMap;

/// Why an incarnation is over. Each kind is stable: true once, true for ever; so a late or a second proposal is harmless.
public sealed interface Evidence {
    /// Acceptors that refused the incarnation for ever after their timer had run out.
    ///
    /// @param acceptors by name, each with the acceptor incarnation under which it attested
    /// @param silentMillis how long the node had not been heard, at the acceptor that heard it last
    /// @param electionMillis for how much of that a majority suspected the node, but no leader acted
    record Attests(SortedMap<NodeName, Long> acceptors, long silentMillis, long electionMillis) implements Evidence {
        public Attests(SortedMap<NodeName, Long> acceptors, long silentMillis) {
            this(acceptors, silentMillis, 0);
        }

        public Attests {
            acceptors = Sorted.copyOf(acceptors);
        }
    }

    /// The node's own guard said that everything of the incarnation is terminated and verified.
    ///
    /// @param why one clause; with a known `reason` it is a detail, and may be empty
    /// @param endedMillis for how long nothing of it had run, as far as that is known
    /// @param reason unknown below [io.fci.core.state.Feature#LOSS_REASONS]
    /// @param common the proposer knows that no quorum was working when the lease expired, so that the other leases
    ///        have ended or were suspended too. False below that feature level
    record Dead(String why, long endedMillis, LossReason reason, boolean common) implements Evidence {
        public Dead(String why, long endedMillis) {
            this(why, endedMillis, LossReason.UNKNOWN, false);
        }

        public Dead(String why) {
            this(why, 0);
        }
    }

    /// Fencing devices confirmed that the machine is off, after the incarnation had begun.
    ///
    /// @param by whose daemon ran the agents
    /// @param order of the attempt it was done for
    /// @param devices ids of all that confirmed
    /// @param elapsedMillis from the first run of an agent to the last confirmation
    record Fenced(NodeName by, long order, List<String> devices, long elapsedMillis) implements Evidence {
        public Fenced {
            devices = List.copyOf(devices);
        }
    }
}
