package io.fci.consensus.codec;

import static io.fci.consensus.codec.SpecCodec.NODE;

import io.fci.core.state.Event;
import io.fci.core.state.Event.Severity;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.StateProto;

/// What happened, as snapshots hold it.
final class EventCodec {
    private EventCodec() {}

    static StateProto.Event encode(long number, Event event) {
        var out = StateProto.Event.newBuilder()
                .setNumber(number)
                .setRevision(event.revision())
                .setIndex(event.index())
                .setWallMillis(event.wallMillis())
                .setSeverity(StateProto.Event.Severity.valueOf(event.severity().name()))
                .setReason(event.reason())
                .setSubject(event.subject())
                .setAuthor(event.author())
                .addAllFacts(SpecCodec.encode(event.facts()));
        MessageCodec.encode(event.message(), out::setMessage, out::setCodedMessage);
        event.node().map(NodeName::value).ifPresent(out::setNode);
        event.operation().ifPresent(out::setOperation);
        event.incident().ifPresent(out::setIncident);
        return out.build();
    }

    static Event decode(StateProto.Event in, At at) {
        var severity = at.constant("severity", in.getSeverity(), in.getSeverityValue(), Severity.class);
        return new Event(at.natural("revision", in.getRevision()), at.natural("index", in.getIndex()),
                at.natural("wall_millis", in.getWallMillis()), severity, in.getReason(), in.getSubject(),
                at.optional("node", in.hasNode(), in.getNode(), NODE), MessageCodec.decode(in.getMessage(),
                        in.hasCodedMessage(), in.getCodedMessage(), at.in("coded_message")),
                at.natural("operation", in.hasOperation(), in.getOperation()),
                SpecCodec.labels("facts", in.getFactsList(), at),
                at.natural("incident", in.hasIncident(), in.getIncident()), in.getAuthor());
    }
}
