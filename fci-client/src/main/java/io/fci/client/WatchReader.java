package io.fci.client;

import io.fci.v1.ErrorReason;
import io.fci.v1.WatchRequest;
import io.fci.v1.WatchResponse;
import io.fci.v1.WatchServiceGrpc;
import io.fci.v1.WatchedObject;
import java.time.Duration;
import java.util.Optional;

/// The watch protocol without blocking: resumes after the last revision, and falls back to a new snapshot. For one reader
/// at a time.
final class WatchReader {
    /// Three missed bookmarks mean that the node is dead.
    private static final com.google.protobuf.Duration BOOKMARK_INTERVAL = com.google.protobuf.Duration.newBuilder()
            .setSeconds(2).build();

    private static final long AVOID_INTERVAL_NANOS = Duration.ofSeconds(10).toNanos();

    private final WatchRequest request;
    private final ResumingStream<WatchRequest, WatchResponse> stream;
    private final Backoff restartBackoff = new Backoff();

    private long start;
    /// The newest revision that the caller knows.
    private long newest;
    private String servingNode = "";
    private String avoidedNode = "";
    private long nextAvoidance;
    private boolean newSnapshot;
    /// How often the node has ended the stream since it last delivered anything but a snapshot.
    private int restarts;
    private volatile Optional<FciException> trouble = Optional.empty();

    /// @param beginsSnapshot whether the parts of an earlier, incomplete snapshot are void
    record Update(WatchResponse response, boolean beginsSnapshot) {}

    WatchReader(Session session, WatchRequest given) {
        request = given.hasBookmarkInterval()
                ? given
                : given.toBuilder().setBookmarkInterval(BOOKMARK_INTERVAL).build();
        start = given.getStartRevision();
        newest = start - 1;
        var interval = Duration.ofSeconds(request.getBookmarkInterval().getSeconds(),
                request.getBookmarkInterval().getNanos());
        stream = new ResumingStream<>(session, WatchServiceGrpc.getWatchMethod(), this::nextRequest,
                interval.multipliedBy(3).plus(session.perAttempt()));
    }

    /// "groups/orders", "nodes/n1", "operations/412" or "events/7": unique across all kinds.
    static String nameOf(WatchedObject object) {
        return switch (object.getObjectCase()) {
            case NODE -> object.getNode().getName();
            case GROUP -> object.getGroup().getName();
            case OPERATION -> object.getOperation().getName();
            case EVENT -> object.getEvent().getName();
            case OBJECT_NOT_SET -> "";
        };
    }

    ResumingStream<WatchRequest, WatchResponse> stream() {
        return stream;
    }

    Optional<FciException> trouble() {
        return trouble;
    }

    /// Whether a snapshot is still missing or incomplete.
    boolean needsSnapshot() {
        return start == 0;
    }

    void avoidNode(String node) {
        if (!node.equals(avoidedNode)) {
            avoidedNode = node;
            nextAvoidance = System.nanoTime();
        }
    }

    Optional<Update> poll() {
        if (!avoidedNode.isEmpty() && avoidedNode.equals(servingNode) && System.nanoTime() - nextAvoidance >= 0) {
            nextAvoidance = System.nanoTime() + AVOID_INTERVAL_NANOS;
            stream.moveOn();
        }
        for (var item = stream.poll(); item.isPresent(); item = stream.poll()) {
            if (item.get() instanceof ResumingStream.Received<WatchResponse> received) {
                var objection = objection(received.message());
                if (objection.isEmpty()) {
                    return Optional.of(accept(received.message()));
                }
                trouble = Optional.of(stream.failOver(objection.get()));
            } else if (item.get() instanceof ResumingStream.Ended<WatchResponse> ended) {
                // A node that shuts down completes its streams without an error.
                recover(ended.failure().orElseGet(() -> Failure.unavailable("the node ended the watch")));
            }
        }
        return Optional.empty();
    }

    private Optional<Failure> objection(WatchResponse response) {
        if (!response.getLabelSelector().equals(request.getLabelSelector())) {
            return Optional.of(Failure.selectorIgnored());
        }
        // A lagging node would bring deleted objects back.
        long revision = response.getHeader().getRevision();
        return needsSnapshot() && response.getKind() != WatchResponse.Kind.KIND_BOOKMARK && revision < newest
                ? Optional.of(Failure.unavailable(
                        "its snapshot has revision " + revision + ", but the watch has already seen " + newest))
                : Optional.empty();
    }

    private WatchRequest nextRequest() {
        servingNode = "";
        newSnapshot = needsSnapshot();
        return request.toBuilder().setStartRevision(start).build();
    }

    private Update accept(WatchResponse response) {
        long next = response.getHeader().getRevision() + 1;
        newest = Math.max(newest, next - 1);
        servingNode = response.getHeader().getNode();
        switch (response.getKind()) {
            case KIND_SNAPSHOT_END -> {
                start = next;
                stream.healthy();
                // Snapshots in a loop keep the objects current, but lose the changes between them.
                trouble = restarts > 1 ? trouble : Optional.empty();
            }
            case KIND_CHANGES -> advance(next);
            case KIND_BOOKMARK -> {
                if (!needsSnapshot()) {
                    advance(Math.max(start, next));
                }
            }
            case KIND_SNAPSHOT, KIND_UNSPECIFIED, UNRECOGNIZED -> {
                // Part of a snapshot is no progress: the next attempt would start over.
            }
        }
        var update = new Update(response, newSnapshot);
        newSnapshot = false;
        return update;
    }

    private void advance(long next) {
        start = next;
        stream.healthy();
        restarts = 0;
        restartBackoff.reset();
        trouble = Optional.empty();
    }

    private void recover(Failure failure) {
        if (failure.reason() == ErrorReason.ERROR_REASON_REVISION_COMPACTED) {
            start = 0;
        } else if (failure.reason() != ErrorReason.ERROR_REASON_SLOW_CONSUMER) {
            trouble = Optional.of(stream.failOver(failure));
            return;
        }
        restarts++;
        if (restarts > 1) {
            trouble = Optional.of(new UnavailableException(
                    failure.saying("the watch has restarted " + restarts + " times in a row: " + failure.message())));
            stream.restart(restartBackoff.next());
        }
    }
}
