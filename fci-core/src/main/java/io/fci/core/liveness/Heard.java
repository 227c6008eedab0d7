package io.fci.core.liveness;

import io.fci.core.liveness.Doubts.Said;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/// What was said of one life of a node. By acceptor; only voters, so it is bounded by their number.
final class Heard {
    final TreeMap<NodeName, Said> silent = new TreeMap<>();
    final TreeMap<NodeName, Said> attested = new TreeMap<>();
    Optional<Stopped> dead = Optional.empty();
    /// Since when a majority has suspected the node, if that began before this node was the leader.
    OptionalLong awaitsLeaderSince = OptionalLong.empty();

    /// The node's own guard has said that nothing of the incarnation is left.
    record Stopped(LossReason reason, String why) {}

    /// The last that each acceptor said of not hearing the node, as a hint or as evidence.
    TreeMap<NodeName, Said> last() {
        var last = new TreeMap<>(attested);
        silent.forEach((acceptor, said) -> last.merge(acceptor, said,
                (one, other) -> one.atNanos() - other.atNanos() > 0 ? one : other));
        return last;
    }
}
