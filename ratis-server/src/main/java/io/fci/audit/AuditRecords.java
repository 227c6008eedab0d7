package io.fci.audit;

import io.fci.core.state.Names;
import io.fci.proto.journal.AuditProto.AuditRecord;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/// The time and the size limit of a record.
final class AuditRecords {
    static final int MAX_TEXT_LENGTH = 200;

    /// Always with milliseconds, so that lines sort by time.
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder().appendInstant(3)
            .toFormatter(Locale.ROOT);

    private AuditRecords() {}

    static String time(long wallMillis) {
        return TIME.format(Instant.ofEpochMilli(wallMillis));
    }

    static AuditRecord.Builder of(AuditRecord.Type type, long wallMillis) {
        return AuditRecord.newBuilder().setType(type).setTime(time(wallMillis));
    }

    /// Shortens the texts that a caller can choose.
    static AuditRecord bounded(AuditRecord.Builder record) {
        return record.setAuthor(bounded(record.getAuthor())).setAction(bounded(record.getAction()))
                .setObject(bounded(record.getObject())).setReason(bounded(record.getReason())).build();
    }

    private static String bounded(String text) {
        return Names.shortened(text, MAX_TEXT_LENGTH);
    }
}
