package io.fci.api.codec;

import io.fci.core.state.Event;
import io.fci.core.wording.Wording;

/// Something that happened, as the API shows it.
public final class EventWriter {
    private EventWriter() {}

    public static io.fci.v1.Event write(Event event) {
        var message = io.fci.v1.Event.newBuilder()
                .setName(name(event.revision(), event.index()))
                .setRevision(event.revision())
                .setTime(Timestamps.of(event.wallMillis()))
                .setSeverity(severity(event.severity()))
                .setReason(event.reason())
                .setSubject(event.subject())
                .setAuthor(event.author())
                .setMessage(Wording.of(event))
                .putAllMetadata(event.facts());
        if (event.index() > 0) {
            message.setCause(name(event.revision(), 0));
        }
        event.node().ifPresent(node -> message.setNode(ApiNames.of(node)));
        event.operation().ifPresent(id -> message.setOperation(ApiNames.operation(id)));
        event.incident().ifPresent(id -> message.setIncident(IncidentWriter.name(id)));
        return message.build();
    }

    static io.fci.v1.Event.Severity severity(Event.Severity severity) {
        return io.fci.v1.Event.Severity.valueOf("SEVERITY_" + severity.name());
    }

    /// Padded, so that names sort by order of occurrence.
    private static String name(long revision, int index) {
        return "events/%016d-%03d".formatted(revision, index);
    }
}
