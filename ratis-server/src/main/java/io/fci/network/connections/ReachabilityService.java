package io.fci.network.connections;

import io.fci.proto.journal.ReachabilityGrpc;
import io.fci.proto.journal.ReachabilityProto.ProbeNetworkReply;
import io.fci.proto.journal.ReachabilityProto.ProbeNetworkRequest;
import io.fci.transport.ClusterIdCheck;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.function.Function;

/// Probes a network for a peer. The server that carries it must admit nodes of the cluster only.
final class ReachabilityService extends ReachabilityGrpc.ReachabilityImplBase {
    private final String clusterId;
    private final Function<String, NetworkSegment> segments;

    ReachabilityService(String clusterId, Function<String, NetworkSegment> segments) {
        this.clusterId = clusterId;
        this.segments = segments;
    }

    @Override
    public void probeNetwork(ProbeNetworkRequest request, StreamObserver<ProbeNetworkReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        // Probes that outlive their caller's deadline would pile up on a node that is cut off from many networks.
        var call = Context.current();
        var thread = Thread.currentThread();
        Context.CancellationListener interrupt = _ -> thread.interrupt();
        call.addListener(interrupt, Runnable::run);
        try {
            var targets = ReachabilityTargets.decode(request.getTargets());
            var segment = segments.apply(request.getNetwork());
            var known = segment.known();
            var reach = known.members().isEmpty() ? NetworkSegment.Reach.NOTHING : segment.reach(targets);
            caller.onNext(ProbeNetworkReply.newBuilder().setKnown(known.encode())
                    .setReachesRouter(reach == NetworkSegment.Reach.ROUTER)
                    .setReachesAny(reach != NetworkSegment.Reach.NOTHING)
                    .build());
            caller.onCompleted();
        } catch (IllegalArgumentException e) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription("a target is not an address").asRuntimeException());
        } catch (IOException e) {
            caller.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            caller.onError(Status.UNAVAILABLE.withDescription("the probe was interrupted").asRuntimeException());
        } finally {
            call.removeListener(interrupt);
        }
    }
}
