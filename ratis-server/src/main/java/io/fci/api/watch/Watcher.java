package io.fci.api.watch;

import io.fci.v1.WatchResponse;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.stream.Stream;

/// One watch: a position in the node's history. It has no queue; a message is built when the connection can take it.
/// Confined to the feed's thread, except for [#end] and [#forget].
final class Watcher {
    private final ServerCallStreamObserver<WatchResponse> stream;
    private final WatchFilter filter;
    private final long start;
    private final boolean allowStale;
    private final long bookmarkNanos;
    private final long openedNanos;
    private long lastSentNanos;
    private long position;
    private Optional<Iterator<LazyChange>> snapshot = Optional.empty();
    private boolean ended;

    /// @param start first revision to send; 0: a snapshot first
    Watcher(ServerCallStreamObserver<WatchResponse> stream, WatchFilter filter, long start, boolean allowStale,
            Duration bookmarks, long nowNanos) {
        this.stream = stream;
        this.filter = filter;
        this.start = start;
        this.allowStale = allowStale;
        this.bookmarkNanos = bookmarks.toNanos();
        this.openedNanos = nowNanos;
        this.lastSentNanos = nowNanos;
        this.position = start - 1;
    }

    WatchFilter filter() {
        return filter;
    }

    long start() {
        return start;
    }

    boolean allowStale() {
        return allowStale;
    }

    /// The last revision that was sent or skipped, or that of the snapshot in progress.
    long position() {
        return position;
    }

    void advanceTo(long revision) {
        position = revision;
    }

    void beginSnapshot(long revision, Stream<LazyChange> objects) {
        position = revision;
        snapshot = Optional.of(objects.filter(change -> change.matches(filter)).iterator());
    }

    /// The unsent part of the snapshot in progress.
    Optional<Iterator<LazyChange>> snapshot() {
        return snapshot;
    }

    /// Releases the state that the snapshot was taken from.
    void endSnapshot() {
        snapshot = Optional.empty();
    }

    boolean waitedFor(Duration atLeast, long nowNanos) {
        return nowNanos - openedNanos > atLeast.toNanos();
    }

    boolean bookmarkIsDue(long nowNanos) {
        return nowNanos - lastSentNanos >= bookmarkNanos;
    }

    synchronized boolean ready() {
        return !ended && stream.isReady();
    }

    synchronized void send(WatchResponse message) {
        if (!ended) {
            lastSentNanos = System.nanoTime();
            stream.onNext(message);
        }
    }

    synchronized void end(StatusRuntimeException why) {
        if (!ended && !stream.isCancelled()) {
            stream.onError(why);
        }
        // gRPC keeps a reference to this object for as long as a stalled client stays connected.
        endSnapshot();
        forget();
    }

    /// The caller is gone.
    synchronized void forget() {
        ended = true;
    }

    synchronized boolean ended() {
        return ended;
    }
}
