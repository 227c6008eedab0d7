package io.fci.core.state;

import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;

/// The operations of a cluster by id. It knows which of them have ended: thousands may run at once, and each of their steps looks for one
/// that may be forgotten.
public final class OperationTable extends IndexedMap<Long, Operation> {
    private final SortedSet<Long> ended;

    private OperationTable(SortedMap<Long, Operation> entries, SortedSet<Long> ended) {
        super(entries);
        this.ended = ended;
    }

    public static OperationTable of(SortedMap<Long, Operation> operations) {
        if (operations instanceof OperationTable table) {
            return table;
        }
        var ended = Sorted.<Long>emptySet();
        for (var operation : operations.values()) {
            ended = operation.isRunning() ? ended : Sorted.with(ended, operation.id());
        }
        return new OperationTable(operations, ended);
    }

    public OperationTable with(Operation operation) {
        return new OperationTable(Sorted.with(entries, operation.id(), operation),
                operation.isRunning() ? Sorted.without(ended, operation.id()) : Sorted.with(ended, operation.id()));
    }

    public OperationTable without(long id) {
        return new OperationTable(Sorted.without(entries, id), Sorted.without(ended, id));
    }

    public boolean anyRuns() {
        return ended.size() < size();
    }

    /// The oldest one that has ended. Never the youngest of all: the next id is taken from it.
    public Optional<Long> forgettable() {
        return ended.isEmpty() || ended.first().equals(lastKey()) ? Optional.empty() : Optional.of(ended.first());
    }
}
