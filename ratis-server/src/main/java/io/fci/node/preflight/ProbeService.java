package io.fci.node.preflight;

import io.fci.core.state.GroupName;
import io.fci.core.state.ResourceName;
import io.fci.node.probe.ProbeLoop;
import io.fci.proto.journal.NodeProbesGrpc;
import io.fci.proto.journal.ProbesProto.ProbeGroupsReply;
import io.fci.proto.journal.ProbesProto.ProbeGroupsRequest;
import io.fci.proto.journal.ProbesProto.ProbeResourceReply;
import io.fci.proto.journal.ProbesProto.ProbeResourceRequest;
import io.fci.proto.journal.ProbesProto.SampleDiskReply;
import io.fci.proto.journal.ProbesProto.SampleDiskRequest;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.guard.HandsRefused;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/// Runs the probes that [PeerProbes], [StandbyCheck] and [DiskComparison] request. The server that carries it must
/// admit nodes of the cluster only.
public final class ProbeService extends NodeProbesGrpc.NodeProbesImplBase {
    static final int MAX_GROUPS = 32;
    /// A probe that hangs outlasts its caller.
    private static final int MAX_GROUP_CALLS = 8;
    private static final int MAX_RESOURCE_CALLS = 64;

    private final String clusterId;
    private final Semaphore groupCalls = new Semaphore(MAX_GROUP_CALLS);
    private final Semaphore resourceCalls = new Semaphore(MAX_RESOURCE_CALLS);
    private volatile Optional<ProbeLoop> loop = Optional.empty();

    private interface Call<T> {
        T run(ProbeLoop probes) throws HandsRefused, InterruptedException;
    }

    public ProbeService(String clusterId) {
        this.clusterId = clusterId;
    }

    /// The API starts before the probes, and a witness has none.
    public void use(ProbeLoop probes) {
        loop = Optional.of(probes);
    }

    @Override
    public void probeGroups(ProbeGroupsRequest request, StreamObserver<ProbeGroupsReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        if (request.getGroupsCount() > MAX_GROUPS) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription("more than " + MAX_GROUPS + " groups")
                    .asRuntimeException());
            return;
        }
        answer(caller, groupCalls, probes -> {
            for (int i = 0; i < request.getGroupsCount() && !Context.current().isCancelled(); i++) {
                probes.probeNow(new GroupName(request.getGroups(i)));
            }
            return ProbeGroupsReply.getDefaultInstance();
        });
    }

    @Override
    public void probeResource(ProbeResourceRequest request, StreamObserver<ProbeResourceReply> caller) {
        if (rejects(request.getClusterId(), request.getRevision(), caller)) {
            return;
        }
        answer(caller, resourceCalls, probes -> ProbeResourceReply.newBuilder()
                .setActive(probes.isActive(new GroupName(request.getGroup()), new ResourceName(request.getResource())))
                .build());
    }

    @Override
    public void sampleDisk(SampleDiskRequest request, StreamObserver<SampleDiskReply> caller) {
        if (rejects(request.getClusterId(), request.getRevision(), caller)) {
            return;
        }
        answer(caller, resourceCalls, probes -> probes.disks()
                .use(new GroupName(request.getGroup()), new ResourceName(request.getResource()), request.getOffset(),
                        request.getDigest())
                .map(use -> SampleDiskReply.newBuilder().setMounted(use.mounted()).setDigest(use.digest())
                        .setMarkOffset(use.markOffset()).build())
                .orElse(SampleDiskReply.getDefaultInstance()));
    }

    private boolean rejects(String callersCluster, long revision, StreamObserver<?> caller) {
        if (ClusterIdCheck.rejects(clusterId, callersCluster, caller)) {
            return true;
        }
        boolean behind = loop.filter(probes -> probes.hasApplied(revision)).isEmpty();
        if (behind) {
            caller.onError(Status.UNAVAILABLE.withDescription("this node is catching up").asRuntimeException());
        }
        return behind;
    }

    private <T> void answer(StreamObserver<T> caller, Semaphore calls, Call<T> call) {
        if (loop.isEmpty() || !calls.tryAcquire()) {
            caller.onError(Status.UNAVAILABLE.withDescription("this node cannot probe now").asRuntimeException());
            return;
        }
        try {
            caller.onNext(call.run(loop.orElseThrow()));
            caller.onCompleted();
        } catch (HandsRefused e) {
            caller.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            caller.onError(Status.UNAVAILABLE.withDescription("this node is stopping").asRuntimeException());
        } finally {
            calls.release();
        }
    }
}
