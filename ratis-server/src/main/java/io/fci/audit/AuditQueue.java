package io.fci.audit;

import io.fci.proto.journal.AuditProto.AuditRecord;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The records that wait for one file or one peer. Any thread may add; one thread delivers.
final class AuditQueue {
    private final int capacity;
    private final Clock clock;
    private final List<AuditRecord> records = new ArrayList<>();
    private long dropped;
    private long reportedDrops;
    private long progressNanos;

    /// @param records the oldest ones, and after the last one the count of those that did not fit
    record Batch(List<AuditRecord> records, int queued, long drops) {}

    AuditQueue(int capacity, Clock clock) {
        this.capacity = capacity;
        this.clock = clock;
    }

    synchronized void add(AuditRecord record) {
        if (records.isEmpty()) {
            progressNanos = clock.monotonicNanos();
        }
        if (records.size() < capacity) {
            records.add(record);
        } else {
            dropped++;
        }
    }

    /// The records stay queued until [#remove], so that a failed delivery loses nothing.
    synchronized Batch peek(int limit) {
        int queued = Math.min(limit, records.size());
        var batch = new ArrayList<>(records.subList(0, queued));
        long drops = queued == records.size() ? dropped - reportedDrops : 0;
        if (drops > 0) {
            batch.add(AuditRecords.of(AuditRecord.Type.DROPPED, clock.wallMillis()).setCount(drops).build());
        }
        return new Batch(batch, queued, drops);
    }

    synchronized void remove(Batch delivered) {
        records.subList(0, delivered.queued()).clear();
        reportedDrops += delivered.drops();
        progressNanos = clock.monotonicNanos();
    }

    synchronized long dropped() {
        return dropped;
    }

    /// For how long records have waited without a delivery.
    synchronized Duration delay() {
        return records.isEmpty() ? Duration.ZERO : Duration.ofNanos(clock.monotonicNanos() - progressNanos);
    }
}
