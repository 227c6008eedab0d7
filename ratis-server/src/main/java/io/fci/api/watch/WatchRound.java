package io.fci.api.watch;

import io.fci.api.call.Consensus;
import io.fci.api.call.Statuses;
import io.fci.v1.Change;
import io.fci.v1.ErrorReason;
import io.fci.v1.WatchResponse;
import io.fci.v1.WatchResponse.Kind;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// One pass over the watchers of a node, in which each gets a limited number of messages so that none starves the rest.
/// Watchers at the same position share the converted changes.
final class WatchRound {
    private static final int MAX_STEPS = 16;
    private static final int SNAPSHOT_CHUNK_OBJECTS = 100;
    private static final int SNAPSHOT_CHUNK_BYTES = 256 << 10;
    /// Below the 4 MiB that a gRPC stub accepts by default.
    private static final int MAX_REVISION_BYTES = 4_000_000;
    private static final int MIN_REVISION_BYTES = 1_000_000;
    /// The transport buffers a copy of a message for each watcher.
    private static final int MAX_FAN_OUT_BYTES = 64_000_000;

    private final Consensus consensus;
    private final RecentRevisions history;
    private final int maxRevisionBytes;
    private long cachedRevision = -1;
    private List<LazyChange> cachedChanges = List.of();

    WatchRound(Consensus consensus, RecentRevisions history, int watchers) {
        this.consensus = consensus;
        this.history = history;
        this.maxRevisionBytes = Math.clamp(MAX_FAN_OUT_BYTES / Math.max(1, watchers), MIN_REVISION_BYTES,
                MAX_REVISION_BYTES);
    }

    /// @return whether the watcher may be able to take more at once
    boolean serve(Watcher watcher, long nowNanos) {
        for (int step = 0; step < MAX_STEPS && watcher.ready(); step++) {
            var snapshot = watcher.snapshot();
            if (snapshot.isPresent()) {
                sendChunk(watcher, snapshot.get());
                continue;
            }
            var next = history.after(watcher.position());
            if (next.isEmpty()) {
                if (watcher.bookmarkIsDue(nowNanos)) {
                    watcher.send(message(watcher, Kind.KIND_BOOKMARK, watcher.position()).build());
                }
                return false;
            }
            sendRevision(watcher, next.get());
        }
        return watcher.ready();
    }

    private void sendChunk(Watcher watcher, Iterator<LazyChange> rest) {
        if (!rest.hasNext()) {
            watcher.endSnapshot();
            watcher.send(message(watcher, Kind.KIND_SNAPSHOT_END, watcher.position()).build());
            return;
        }
        var chunk = message(watcher, Kind.KIND_SNAPSHOT, watcher.position());
        int bytes = 0;
        while (bytes < SNAPSHOT_CHUNK_BYTES && chunk.getChangesCount() < SNAPSHOT_CHUNK_OBJECTS && rest.hasNext()) {
            var change = rest.next().get();
            bytes += change.getSerializedSize();
            chunk.addChanges(change);
        }
        watcher.send(chunk.build());
    }

    private void sendRevision(Watcher watcher, RecentRevisions.Revision revision) {
        if (cachedRevision != revision.number()) {
            cachedRevision = revision.number();
            cachedChanges = revision.changes();
        }
        var wanted = new ArrayList<Change>();
        int bytes = 0;
        for (var change : cachedChanges) {
            if (change.matches(watcher.filter())) {
                wanted.add(change.get());
                bytes += change.get().getSerializedSize();
            }
            if (bytes > maxRevisionBytes) {
                watcher.end(tooLarge(revision.number()));
                return;
            }
        }
        watcher.advanceTo(revision.number());
        if (!wanted.isEmpty()) {
            watcher.send(message(watcher, Kind.KIND_CHANGES, revision.number()).addAllChanges(wanted).build());
        }
    }

    /// A revision cannot be split, because clients resume after the last revision that they received.
    private StatusRuntimeException tooLarge(long revision) {
        return Statuses.of(ErrorReason.ERROR_REASON_REVISION_COMPACTED, "the changes of revision " + revision
                + " exceed " + maxRevisionBytes + " bytes; watch from 0, which begins with a snapshot",
                "compact_revision", Long.toString(revision),
                "current_revision", Long.toString(consensus.journal().state().revision()));
    }

    private WatchResponse.Builder message(Watcher watcher, Kind kind, long revision) {
        return WatchResponse.newBuilder().setHeader(consensus.streamHeader(revision)).setKind(kind)
                .setLabelSelector(watcher.filter().selector().text());
    }
}
