package io.fci.node.preflight;

import io.fci.core.state.Need;
import io.fci.proto.journal.NeedsProto.FindLacksReply;
import io.fci.proto.journal.NeedsProto.FindLacksRequest;
import io.fci.proto.journal.NodeNeedsGrpc;
import io.fci.transport.ClusterIdCheck;
import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.stream.Stream;

/// Tells other nodes what this one lacks. The server that carries it must admit nodes of the cluster only.
public final class NeedsService extends NodeNeedsGrpc.NodeNeedsImplBase {
    private final String clusterId;
    private final Stock stock;

    public NeedsService(String clusterId, Stock stock) {
        this.clusterId = clusterId;
        this.stock = stock;
    }

    @Override
    public void findLacks(FindLacksRequest request, StreamObserver<FindLacksReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        for (int i = 0; i < request.getNeedsCount() && !Context.current().isCancelled(); i++) {
            var reply = FindLacksReply.newBuilder().setIndex(i);
            known(request.getNeeds(i)).ifPresent(need -> stock.look(need,
                    lack -> lack.ifPresent(words -> caller.onNext(reply.setWords(words).build()))));
        }
        caller.onCompleted();
    }

    private static Optional<Need> known(FindLacksRequest.Wanted wanted) {
        return Stream.of(Need.Kind.values()).filter(kind -> kind.name().equals(wanted.getKind())).findFirst()
                .map(kind -> new Need(kind, wanted.getName()));
    }
}
