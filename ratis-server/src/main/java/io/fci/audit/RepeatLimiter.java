package io.fci.audit;

import io.fci.proto.journal.AuditProto.AuditRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Passes the first of equal records in a period, and counts the others. Thread-safe.
final class RepeatLimiter {
    private final int maxDistinct;
    private final Map<AuditRecord, Long> repeats = new LinkedHashMap<>();
    private long dropped;
    private long reportedDrops;

    RepeatLimiter(int maxDistinct) {
        this.maxDistinct = maxDistinct;
    }

    /// @param record without a time
    synchronized boolean admits(AuditRecord record) {
        if (repeats.computeIfPresent(record, (_, count) -> count + 1) != null) {
            return false;
        }
        if (repeats.size() == maxDistinct) {
            dropped++;
            return false;
        }
        repeats.put(record, 0L);
        return true;
    }

    /// Begins the next period.
    ///
    /// @return the counts of what was not admitted
    synchronized List<AuditRecord> endPeriod() {
        var counts = new ArrayList<AuditRecord>();
        repeats.forEach((record, count) -> {
            if (count > 0) {
                counts.add(record.toBuilder().setCount(count).build());
            }
        });
        repeats.clear();
        if (dropped > reportedDrops) {
            counts.add(AuditRecord.newBuilder().setType(AuditRecord.Type.DROPPED).setCount(dropped - reportedDrops)
                    .build());
            reportedDrops = dropped;
        }
        return counts;
    }

    synchronized long dropped() {
        return dropped;
    }
}
