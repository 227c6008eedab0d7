package io.fci.audit;

import io.fci.api.call.Caller;
import io.fci.config.MemberDirectory;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.AuditProto.AppendAuditRequest;
import io.fci.proto.journal.AuditProto.AppendAuditResponse;
import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.proto.journal.AuditServiceGrpc;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.PeerChannels;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends this node's records to the other hosts, and receives theirs. Thread-safe.
final class AuditExchange extends AuditServiceGrpc.AuditServiceImplBase implements AutoCloseable {
    static final int MAX_QUEUED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(AuditExchange.class);
    private static final int MAX_BATCH = 200;
    /// More than the bounded texts of a record can take in UTF-8.
    private static final int MAX_RECORD_BYTES = 4 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final MemberDirectory directory;
    private final PeerChannels channels;
    private final Clock clock;
    private final Consumer<AuditRecord> received;
    private final String clusterId;
    /// One task for each host, so that a silent one delays no other.
    private final Map<NodeName, Sender> senders = new ConcurrentHashMap<>();

    private record Sender(AuditQueue queue, BackgroundTask task) {}

    /// @param channels closed with this
    AuditExchange(MemberDirectory directory, PeerChannels channels, Clock clock, Consumer<AuditRecord> received) {
        this.directory = directory;
        this.channels = channels;
        this.clock = clock;
        this.received = received;
        clusterId = directory.config().peerId().toString();
    }

    /// Never blocks.
    void send(AuditRecord record) {
        directory.others().stream().filter(directory::isHost).forEach(node -> {
            var sender = senders.computeIfAbsent(node, this::startSender);
            sender.queue().add(record);
            sender.task().wake();
        });
    }

    private Sender startSender(NodeName node) {
        var queue = new AuditQueue(MAX_QUEUED, clock);
        return new Sender(queue,
                new BackgroundTask("audit-" + node).start(BackgroundTask.UNTIL_WOKEN, () -> deliver(node, queue)));
    }

    private Duration deliver(NodeName node, AuditQueue queue) {
        var batch = queue.peek(MAX_BATCH);
        var address = directory.apiAddresses().get(node.value());
        if (batch.records().isEmpty() || address == null || !directory.isHost(node)) {
            return BackgroundTask.UNTIL_WOKEN;
        }
        try {
            var _ = AuditServiceGrpc.newBlockingStub(channels.to(node, address))
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .appendAudit(AppendAuditRequest.newBuilder().setClusterId(clusterId)
                            .setNode(directory.config().node().value()).addAllRecords(batch.records()).build());
            queue.remove(batch);
            return Duration.ZERO;
        } catch (StatusRuntimeException e) {
            LOG.debug("Cannot send audit records; retrying: node={} error={}", node, e.getMessage());
            if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                channels.forget(node);
            }
            return RETRY;
        }
    }

    @Override
    public void appendAudit(AppendAuditRequest request, StreamObserver<AppendAuditResponse> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        if (!Caller.current().isNode(request.getNode())) {
            caller.onError(
                    Status.PERMISSION_DENIED.withDescription("a node sends only its own records").asRuntimeException());
            return;
        }
        // A refusal of the whole batch would make the sender repeat it for ever.
        request.getRecordsList().stream().limit(MAX_BATCH + 1).filter(AuditExchange::isAcceptable).forEach(
                record -> received.accept(record.toBuilder().setNode(request.getNode()).build()));
        caller.onNext(AppendAuditResponse.getDefaultInstance());
        caller.onCompleted();
    }

    /// Changes come only from this host's own Raft log.
    static boolean isAcceptable(AuditRecord record) {
        return record.getSerializedSize() <= MAX_RECORD_BYTES && switch (record.getType()) {
            case LOGIN, BACKUP, SECRET_READ, REFUSAL, DROPPED -> true;
            case CHANGE, GAP, TYPE_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    @Override
    public void close() {
        senders.values().forEach(sender -> sender.task().close());
        channels.close();
    }
}
