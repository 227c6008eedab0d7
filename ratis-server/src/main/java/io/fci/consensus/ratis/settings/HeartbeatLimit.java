package io.fci.consensus.ratis.settings;

import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.guard.protocol.Profile;
import java.time.Duration;
import java.util.Optional;

/// Ratis derives a leader's heartbeat interval from its own election timeout. That of `vm` is too long for a node with
/// the profile `lan`, which was the default of earlier releases, so both would keep disturbing each other.
public final class HeartbeatLimit {
    private static final Optional<Duration> LAN = Optional.of(Timing.of(Profile.LAN).electionMin().dividedBy(2));

    private HeartbeatLimit() {}

    /// The longest interval for that follower; empty if Ratis's own is right.
    public static Optional<Duration> of(Profile own, State state, NodeName follower) {
        if (!own.name().equals(Profile.VM.name())) {
            return Optional.empty();
        }
        // A node that is down may return with any profile. Non-voters judge their source by its last heartbeat.
        return state.node(follower).filter(Node::isUp).isPresent()
                && state.nodes().values().stream().filter(Node::isUp).allMatch(HeartbeatLimit::reportsVm)
                        ? Optional.empty()
                        : LAN;
    }

    /// The name may be followed by the node's own lease times.
    private static boolean reportsVm(Node node) {
        return node.machine().profile().startsWith(Profile.VM.name());
    }
}
