package io.fci.node.copy;

import io.fci.consensus.codec.FormerDataCodec;
import io.fci.copy.wire.CopyWire;
import io.fci.copy.wire.PostgresWire;
import io.fci.core.state.GroupName;
import io.fci.core.state.Replicated;
import io.fci.proto.journal.CopiesProto.InspectLayoutReply;
import io.fci.proto.journal.CopiesProto.InspectLayoutRequest;
import io.fci.proto.journal.CopiesProto.ReadLagReply;
import io.fci.proto.journal.CopiesProto.ReadLagRequest;
import io.fci.proto.journal.NodeCopiesGrpc;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.MainProcess;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Answers the questions of a [CopySurvey]. The server that carries it must admit only nodes of the cluster.
public final class CopiesService extends NodeCopiesGrpc.NodeCopiesImplBase {
    private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(10);

    private final String clusterId;
    private final LocalCopies copies;
    private final GuardProbes guard;

    public CopiesService(String clusterId, LocalCopies copies, GuardProbes guard) {
        this.clusterId = clusterId;
        this.copies = copies;
        this.guard = guard;
    }

    @Override
    public void readLag(ReadLagRequest request, StreamObserver<ReadLagReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        var reply = ReadLagReply.newBuilder();
        copies.lags(new GroupName(request.getGroup()))
                .forEach((node, lag) -> reply.addLagsBuilder().setNode(node.value())
                        .setFlushBytes(lag.flushBytes()).setReplayBytes(lag.replayBytes()));
        caller.onNext(reply.build());
        caller.onCompleted();
    }

    @Override
    public void inspectLayout(InspectLayoutRequest request, StreamObserver<InspectLayoutReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        try {
            caller.onNext(inspect(request));
            caller.onCompleted();
        } catch (HandsRefused | IOException e) {
            caller.onError(Status.UNAVAILABLE.withDescription(e.getMessage()).asRuntimeException());
        }
    }

    private InspectLayoutReply inspect(InspectLayoutRequest request) throws HandsRefused, IOException {
        var program = Path.of(System.getProperty("fci.home", "/"), "bin", Replicated.PROGRAM).normalize().toString();
        var command = Stream.concat(Stream.of(program, "check", Boolean.toString(request.getSource()),
                Boolean.toString(request.getRunning())),
                request.getArgumentsList().stream()).toList();
        var reply = InspectLayoutReply.newBuilder();
        var lack = guard.lackOfUser(request.getUser());
        if (lack.isPresent()) {
            return reply.setProblem(lack.get()).build();
        }
        var exit = guard.run(new GroupClaim(1, request.getGroup(), 1), "layout",
                new MainProcess(command, Map.of(PostgresWire.GOAL_VARIABLE, request.getGoal(),
                        PostgresWire.FILTER_VARIABLE, PostgresWire.FILTER_REQUEST),
                        Optional.of(request.getUser()), Optional.empty()),
                CHECK_TIMEOUT);
        if (exit.late()) {
            throw new IOException("the check has timed out");
        }
        if (exit.status() != 0 || exit.signal() != 0) {
            return reply.setProblem(exit.said().strip()).build();
        }
        var facts = CopyWire.layout(exit.said().strip().lines().reduce("", (_, last) -> last));
        facts.settings().forEach((key, value) -> reply.addSettingsBuilder().setKey(key).setValue(value));
        facts.former().map(FormerDataCodec::encode).ifPresent(reply::setFormer);
        return reply.setDataBytes(facts.dataBytes()).setFreeBytes(facts.freeBytes())
                .setUnloggedTables(facts.unloggedTables()).build();
    }
}
