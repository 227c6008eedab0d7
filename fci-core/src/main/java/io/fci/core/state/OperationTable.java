package io.fci.core.state;

import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// The operations of a cluster by id. It knows which of them have ended: thousands may run at once, and each of their steps looks for one
/// that may be forgotten.
public final class OperationTable extends IndexedMap<Long, Operation> {
    private final SortedSet<Long> ended;
    private final long endedBytes;

    private OperationTable(SortedMap<Long, Operation> entries, SortedSet<Long> ended, long endedBytes) {
        super(entries);
        this.ended = ended;
        this.endedBytes = endedBytes;
    }

    public static OperationTable of(SortedMap<Long, Operation> operations) {
        if (operations instanceof OperationTable table) {
            return table;
        }
        var ended = Sorted.<Long>emptySet();
        for (var operation : operations.values()) {
            ended = operation.isRunning() ? ended : Sorted.with(ended, operation.id());
        }
        return new OperationTable(operations, ended,
                operations.values().stream().mapToLong(OperationTable::endedBytes).sum());
    }

    public OperationTable with(Operation operation) {
        return new OperationTable(Sorted.with(entries, operation.id(), operation),
                operation.isRunning() ? Sorted.without(ended, operation.id()) : Sorted.with(ended, operation.id()),
                endedBytes - endedBytes(get(operation.id())) + endedBytes(operation));
    }

    public OperationTable without(long id) {
        return new OperationTable(Sorted.without(entries, id), Sorted.without(ended, id),
                endedBytes - endedBytes(get(id)));
    }

    /// Drops the oldest finished operations until the rest fit.
    ///
    /// @param keep an operation that has just changed; its result must still reach the clients that wait for it
    public OperationTable within(long maxBytes, long keep) {
        var table = this;
        for (long id : ended) {
            if (table.endedBytes <= maxBytes) {
                break;
            }
            if (id != keep && id != lastKey()) {
                table = table.without(id);
            }
        }
        return table;
    }

    private static long endedBytes(@Nullable Operation operation) {
        return operation == null || operation.isRunning() ? 0 : Footprint.of(operation).bytes();
    }

    public int countRunning() {
        return size() - ended.size();
    }

    public boolean anyRuns() {
        return ended.size() < size();
    }

    /// The oldest one that has ended. Never the youngest of all: the next id is taken from it.
    public Optional<Long> forgettable() {
        return ended.isEmpty() || ended.first().equals(lastKey()) ? Optional.empty() : Optional.of(ended.first());
    }
}
