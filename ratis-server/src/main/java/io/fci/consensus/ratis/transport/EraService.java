package io.fci.consensus.ratis.transport;

import com.google.protobuf.ByteString;
import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.support.Causes;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.EraProto.EraFetchReply;
import io.fci.proto.journal.EraProto.EraFetchRequest;
import io.fci.proto.journal.EraProto.EraStatusReply;
import io.fci.proto.journal.EraProto.EraStatusRequest;
import io.fci.proto.journal.EraServiceGrpc;
import io.fci.transport.ClusterIdCheck;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/// Reports this node's era, and hands the era's first snapshot to members that join. Needs no quorum.
public final class EraService extends EraServiceGrpc.EraServiceImplBase {
    private static final int CHUNK_BYTES = 1 << 20;

    private final NodeConfig config;
    private final Supplier<EraStatus> status;
    private final Inviter inviter;

    public interface Inviter {
        /// @return the first snapshot, if the member may begin as a voter
        Optional<Path> invite(NodeName member, UUID claim) throws IOException;
    }

    public EraService(NodeConfig config, Supplier<EraStatus> status, Inviter inviter) {
        this.config = config;
        this.status = status;
        this.inviter = inviter;
    }

    @Override
    public void getStatus(EraStatusRequest request, StreamObserver<EraStatusReply> caller) {
        if (ClusterIdCheck.rejects(config.clusterId().toString(), request.getClusterId(), caller)) {
            return;
        }
        var now = status.get();
        var reply = EraStatusReply.newBuilder().setNode(now.node()).setLeader(now.leader().orElse(""))
                .setTerm(now.term()).setIndex(now.index()).setRevision(now.revision()).putAllMembers(now.members())
                .setRunning(now.running());
        now.era().ifPresent(era -> reply.setEra(era.id().toString()).setEraRevision(era.revision()));
        caller.onNext(reply.build());
        caller.onCompleted();
    }

    @Override
    public void fetch(EraFetchRequest request, StreamObserver<EraFetchReply> caller) {
        try {
            caller.onNext(read(request));
            caller.onCompleted();
        } catch (IllegalArgumentException e) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
        } catch (IOException e) {
            caller.onError(Status.UNAVAILABLE.withDescription(Causes.sentence(e)).asRuntimeException());
        }
    }

    private EraFetchReply read(EraFetchRequest request) throws IOException {
        if (!request.getClusterId().equals(config.clusterId().toString())
                || config.era().filter(era -> era.id().toString().equals(request.getEra())).isEmpty()) {
            throw new IllegalArgumentException("node " + config.node() + " belongs to another cluster or era");
        }
        var member = config.nodes().keySet().stream().filter(name -> name.value().equals(request.getNode())).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the joining node is not a member"));
        var snapshot = inviter.invite(member, UUID.fromString(request.getClaim()));
        if (snapshot.isEmpty()) {
            return EraFetchReply.getDefaultInstance();
        }
        try (var in = Files.newInputStream(snapshot.get())) {
            in.skipNBytes(request.getOffset());
            return EraFetchReply.newBuilder().setInvited(true).setData(ByteString.copyFrom(in.readNBytes(CHUNK_BYTES)))
                    .build();
        }
    }
}
