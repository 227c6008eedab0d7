package io.fci.consensus.ratis.transport;

import io.fci.core.health.HistoryDigest;
import io.fci.core.health.LogFaults.Contradiction;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.ForwardProto;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.ratis.server.protocol.TermIndex;

/// What a member tells another about its log, so that both can detect a restored voter.
///
/// @param raftId empty while it runs no Raft
/// @param hasQuorum it is or hears a leader that has committed an entry in its term
/// @param restored it does not vote, because it lacks committed entries that it once acknowledged
/// @param acknowledged the last committed entry that it knows each other voter to have stored, by Raft ID
/// @param contradiction present if it has committed changes that the cluster lacks
public record LogReport(NodeName node, Optional<String> raftId, boolean hasQuorum, boolean restored,
        HistoryDigest history, Map<String, TermIndex> acknowledged, Optional<Contradiction> contradiction) {

    ForwardProto.LogReport encode(String clusterId) {
        var out = ForwardProto.LogReport.newBuilder().setClusterId(clusterId).setNode(node.value())
                .setHasQuorum(hasQuorum).setRestored(restored).putAllEventTimes(history.eventTimes());
        raftId.ifPresent(out::setRaftId);
        acknowledged.forEach((id, entry) -> out.putAcknowledged(id,
                ForwardProto.LogReport.Position.newBuilder().setTerm(entry.getTerm()).setIndex(entry.getIndex())
                        .build()));
        contradiction.ifPresent(
                present -> out.getContradictionBuilder().addAllUndone(present.undone()).setCount(present.count()));
        return out.build();
    }

    /// @throws IllegalArgumentException if the node's name is invalid
    static LogReport decode(ForwardProto.LogReport in) {
        var node = new NodeName(in.getNode());
        var acknowledged = new HashMap<String, TermIndex>();
        in.getAcknowledgedMap()
                .forEach((id, entry) -> acknowledged.put(id, TermIndex.valueOf(entry.getTerm(), entry.getIndex())));
        return new LogReport(node, in.hasRaftId() ? Optional.of(in.getRaftId()) : Optional.empty(), in.getHasQuorum(),
                in.getRestored(), new HistoryDigest(new TreeMap<>(in.getEventTimesMap())), Map.copyOf(acknowledged),
                Optional.of(in.getContradiction()).filter(_ -> in.hasContradiction())
                        .map(present -> new Contradiction(node, present.getUndoneList(), present.getCount())));
    }
}
