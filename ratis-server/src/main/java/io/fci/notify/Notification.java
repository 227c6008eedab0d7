package io.fci.notify;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Struct;
import com.google.protobuf.util.JsonFormat;
import com.google.protobuf.util.Values;
import io.fci.core.explain.Incident;
import io.fci.core.state.Event;
import io.fci.core.state.NodeName;
import io.fci.core.wording.CredentialText;
import io.fci.core.wording.Wording;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/// What a target receives.
///
/// @param id the same for every repetition, from whichever node
/// @param node where it happened; may be empty
public record Notification(Origin origin, String id, long wallMillis, Event.Severity severity, String reason,
        String subject, String node, String message, Map<String, String> metadata) {

    /// The cluster, and the node that sends.
    public record Origin(String clusterId, String clusterName, NodeName sender) {
        /// A recovery skips revisions, so the lost history cannot have used the id of a later event.
        Notification of(Event event) {
            // An event may quote a process's output, and the receiver is often a third party.
            var facts = new LinkedHashMap<>(event.facts());
            facts.replaceAll((_, value) -> CredentialText.redact(value));
            event.incident().ifPresent(id -> facts.put("incident", "incidents/" + id));
            if (!event.author().isEmpty()) {
                facts.put("author", event.author());
            }
            return new Notification(this,
                    String.format(Locale.ROOT, "%s/%016d-%03d", clusterId, event.revision(), event.index()),
                    event.wallMillis(), event.severity(), event.reason(), event.subject(),
                    event.node().map(NodeName::value).orElse(""), CredentialText.redact(Wording.of(event)), facts);
        }

        /// The summary that takes the place of the event.
        Notification of(Event event, Incident incident) {
            var single = of(event);
            var facts = new LinkedHashMap<String, String>();
            facts.put("incident", "incidents/" + incident.id());
            facts.put("kind", incident.kind().name());
            facts.put("state", incident.outcome().name());
            facts.put("groups", Integer.toString(incident.groups().size()));
            if (incident.outcome() == Incident.Outcome.ENDED) {
                incident.outageMillis().ifPresent(millis -> facts.put("outage_ms", Long.toString(millis)));
            }
            return new Notification(this, single.id(), single.wallMillis(), incident.severity(), "INCIDENT",
                    incident.subject(), single.node(), CredentialText.redact(incident.summary()), facts);
        }

        /// For what the sender observes itself, outside the log.
        public Notification local(String key, long wallMillis, Event.Severity severity, String reason, String message) {
            return new Notification(this, clusterId + "/" + key, wallMillis, severity, reason, "cluster",
                    sender.value(), message, Map.of());
        }
    }

    /// One line of JSON.
    String json() {
        var facts = Struct.newBuilder();
        metadata.forEach((name, value) -> facts.putFields(name, Values.of(value)));
        var body = Struct.newBuilder().putFields("text", Values.of(chatText()))
                .putFields("id", Values.of(id))
                .putFields("cluster", Values.of(origin.clusterName()))
                .putFields("time", Values.of(Instant.ofEpochMilli(wallMillis).toString()))
                .putFields("severity", Values.of(severity.name()))
                .putFields("reason", Values.of(reason))
                .putFields("subject", Values.of(subject))
                .putFields("node", Values.of(node))
                .putFields("message", Values.of(message))
                .putFields("metadata", Values.of(facts.build()))
                .putFields("sender", Values.of(origin.sender().value()));
        try {
            return JsonFormat.printer().omittingInsignificantWhitespace().print(body) + "\n";
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a Struct of strings is always printable", e);
        }
    }

    Map<String, String> environment() {
        return Map.of("FCI_EVENT_ID", id, "FCI_CLUSTER", origin.clusterName(), "FCI_SEVERITY", severity.name(),
                "FCI_REASON", reason, "FCI_SUBJECT", subject, "FCI_NODE", node, "FCI_MESSAGE",
                message.replace('\0', ' '));
    }

    /// Slack reads `<...>` as a link or a mention, and a message may quote a process's output.
    private String chatText() {
        return ("[" + origin.clusterName() + "] " + severity + ": " + message).replace("&", "&amp;")
                .replace("<", "&lt;").replace(">", "&gt;");
    }
}
