package io.fci.api.access;

import io.fci.api.call.Caller;
import io.fci.config.DurableFiles;
import io.fci.config.MemberDirectory;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.SessionServiceGrpc;
import io.fci.proto.journal.SessionsProto.ExchangeRequest;
import io.fci.proto.journal.SessionsProto.ExchangeResponse;
import io.fci.proto.journal.SessionsProto.SessionTable;
import io.fci.time.BackgroundTask;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.PeerChannels;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shares the [SessionStore] and the dashboard's URL with the other hosts, so that a page can continue on any of them.
/// It calls each host at the start and after each change, until that has answered. Thread-safe.
public final class SessionExchange extends SessionServiceGrpc.SessionServiceImplBase implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionExchange.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofSeconds(2);
    private static final Pattern URL = Pattern.compile("https?://[0-9a-f.:\\[\\]]{1,60}");

    private final SessionStore sessions;
    private final MemberDirectory directory;
    private final PeerChannels channels;
    private final String clusterId;
    /// A host that was partitioned would otherwise revive a session after the others had restarted.
    private final Path endedFile;
    private final BackgroundTask task = new BackgroundTask("sessions");
    private final Map<NodeName, String> urls = new ConcurrentHashMap<>();
    /// One task for each host, so that a silent one delays no logout on the others.
    private final Map<NodeName, BackgroundTask> senders = new ConcurrentHashMap<>();
    private volatile String ownUrl = "";
    private List<String> savedDigests = List.of();

    /// @param channels stay the caller's
    public SessionExchange(SessionStore sessions, MemberDirectory directory, PeerChannels channels) {
        this.sessions = sessions;
        this.directory = directory;
        this.channels = channels;
        clusterId = directory.config().peerId().toString();
        endedFile = directory.config().data().resolve("ended-sessions");
    }

    /// This node's dashboard has opened. Only the first call counts.
    public synchronized void start(String url) {
        if (!ownUrl.isEmpty()) {
            return;
        }
        try {
            if (Files.exists(endedFile)) {
                sessions.merge(SessionTable.parseFrom(Files.readAllBytes(endedFile)));
            }
        } catch (IOException e) {
            LOG.warn("Cannot read the ended sessions: file={} error={}", endedFile, e.toString());
        }
        ownUrl = url;
        task.wakeOn(sessions::onChange).wakeOn(wake -> directory.onChange(wake)::close).start(Duration.ZERO,
                this::step);
    }

    /// The dashboards of the other hosts, as far as they have answered.
    public SortedMap<NodeName, String> otherUrls() {
        var others = new TreeMap<>(urls);
        others.keySet().removeIf(node -> !directory.isHost(node));
        return others;
    }

    private Duration step() {
        var hosts = directory.others().stream().filter(directory::isHost).toList();
        for (var node : senders.keySet()) {
            if (!hosts.contains(node)) {
                senders.remove(node).close();
                urls.remove(node);
            }
        }
        for (var node : hosts) {
            Optional.ofNullable(senders.get(node)).ifPresentOrElse(BackgroundTask::wake, () -> senders.put(node,
                    new BackgroundTask("sessions-" + node).start(Duration.ZERO, () -> send(node))));
        }
        return saveEnded();
    }

    private Duration saveEnded() {
        var ended = sessions.table().toBuilder().clearLive().build();
        var digests = ended.getEndedList().stream().map(SessionTable.Ended::getDigest).toList();
        try {
            if (!digests.equals(savedDigests)) {
                DurableFiles.write(endedFile, ended.toByteArray());
                savedDigests = digests;
            }
        } catch (IOException e) {
            LOG.warn("Cannot record the ended sessions: file={} error={}", endedFile, e.toString());
        }
        return BackgroundTask.UNTIL_WOKEN;
    }

    private Duration send(NodeName node) {
        var address = directory.apiAddresses().get(node.value());
        if (address == null) {
            return RETRY;
        }
        var self = directory.config().node();
        try {
            var response = SessionServiceGrpc.newBlockingStub(channels.to(node, address))
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .exchange(ExchangeRequest.newBuilder().setClusterId(clusterId).setNode(self.value())
                            .setUrl(ownUrl).setTable(sessions.table()).build());
            receive(node, response.getUrl(), response.getTable());
            return BackgroundTask.UNTIL_WOKEN;
        } catch (StatusRuntimeException e) {
            LOG.debug("Cannot share the sessions; retrying: node={} error={}", node, e.getMessage());
            if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                channels.forget(node);
            }
            return RETRY;
        }
    }

    @Override
    public void exchange(ExchangeRequest request, StreamObserver<ExchangeResponse> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        var sender = directory.others().stream()
                .filter(node -> node.value().equals(request.getNode()) && Caller.current().isNode(node.value()))
                .findFirst();
        if (sender.isEmpty()) {
            caller.onError(Status.UNAVAILABLE.withDescription("the sender is no known member").asRuntimeException());
            return;
        }
        var response = ExchangeResponse.newBuilder().setUrl(ownUrl);
        // A node whose dashboard is not open yet asks for the sessions when it is.
        if (!ownUrl.isEmpty() && directory.isHost(sender.get())) {
            receive(sender.get(), request.getUrl(), request.getTable());
            response.setTable(sessions.table());
        }
        caller.onNext(response.build());
        caller.onCompleted();
    }

    private void receive(NodeName node, String url, SessionTable table) {
        if (URL.matcher(url).matches()) {
            urls.put(node, url);
        }
        if (!directory.config().witness()) {
            sessions.merge(table);
        }
    }

    @Override
    public void close() {
        task.close();
        senders.values().forEach(BackgroundTask::close);
    }
}
