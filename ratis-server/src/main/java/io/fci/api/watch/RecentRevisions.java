package io.fci.api.watch;

import io.fci.core.state.Event;
import io.fci.core.state.Footprint;
import io.fci.core.state.NodeName;
import io.fci.core.state.PauseState;
import io.fci.core.state.State;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// The last revisions, from which all watchers read. Bounded, because a node's heap is small; what falls out is told by a new
/// snapshot instead. Confined to the feed's thread.
///
/// Kept as the states they led from and to, which share all but what changed, and written only for who asks: a group with a
/// hundred resources is written anew with each of their reports, and mostly nobody watches.
final class RecentRevisions {
    private static final int MOST_REVISIONS = 2_000;
    /// Under load each of those is an entry of hundreds of commands, and each command leaves some kilobytes in its state.
    private static final int MOST_COMMANDS = 5_000;
    /// Of data that only these revisions keep on the heap.
    static final long MAX_HEAP_BYTES = 40 << 20;
    /// An event stands for a changed group, and for a step of its operation.
    private static final int HEAP_BYTES_PER_EVENT = 1_024;
    private static final int HEAP_BYTES_PER_NAME = 48;

    private final NavigableMap<Long, Revision> revisions = new TreeMap<>();
    private long compacted;
    private long heapBytes;

    /// @param leader at that time
    /// @param heapBytes see [RecentRevisions#heapBytes]
    record Revision(State before, State after, List<Event> events, Optional<NodeName> leader, long heapBytes) {
        long number() {
            return after.revision();
        }

        List<LazyChange> changes() {
            return Differences.between(before, after, events, leader);
        }
    }

    /// Estimates what a revision retains in addition to its newer state. Runs on the applying thread, so it visits no
    /// group.
    @SuppressWarnings("ReferenceEquality")
    static long heapBytes(State before, State after, List<Event> events) {
        long bytes = after.groups().heapBytesReleasedSince(before.groups());
        for (var event : events) {
            bytes += HEAP_BYTES_PER_EVENT + 2L * event.message().length();
        }
        for (var node : before.nodes().values()) {
            if (after.nodes().get(node.name()) != node) {
                long drained = node.pauseState().paused().flatMap(PauseState.Paused::drain)
                        .map(drain -> drain.moved().size()).orElse(0);
                bytes += Footprint.of(node.fencing().devices()).heapBytes()
                        + HEAP_BYTES_PER_NAME * (drained + node.networks().size());
            }
        }
        return bytes;
    }

    /// Nothing up to this revision is known any more.
    long compacted() {
        return compacted;
    }

    void add(Revision revision) {
        revisions.put(revision.number(), revision);
        heapBytes += revision.heapBytes();
        while (revisions.size() > 1 && (revisions.size() > MOST_REVISIONS || heapBytes > MAX_HEAP_BYTES
                || revision.number() - compacted > MOST_COMMANDS)) {
            var oldest = revisions.pollFirstEntry().getValue();
            heapBytes -= oldest.heapBytes();
            compacted = oldest.number();
        }
    }

    /// What lies before the given revision is not known.
    void restart(long revision) {
        revisions.clear();
        heapBytes = 0;
        compacted = revision;
    }

    /// The successor of a revision that is not below [#compacted].
    Optional<Revision> after(long revision) {
        return Optional.ofNullable(revisions.higherEntry(revision)).map(Map.Entry::getValue);
    }
}
