package io.fci.core.state;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;

/// Something that happened, as one sentence with its facts. Feeds watchers and the log; the core itself logs nothing.
///
/// @param revision at which it entered the state
/// @param index among the events of its revision; the first one is what caused the others
/// @param reason the name of an [EventCode]
/// @param subject what it is about: "groups/orders", "nodes/n1", "groups/orders/resources/ip"
/// @param node where it was seen
/// @param incident the revision at which its incident began
/// @param author who caused it, or [#SYSTEM]; empty before [Feature#AUTHORS]
public record Event(long revision, int index, long wallMillis, Severity severity, String reason, String subject,
        Optional<NodeName> node, Message message, OptionalLong operation, SortedMap<String, String> facts,
        OptionalLong incident, String author) {
    /// The author of what FCI does by itself. No user or node can have this name.
    public static final String SYSTEM = "system:fci";

    /// The fact of a `NODE_UP` that says for how long the node was off without being declared lost.
    public static final String UNNOTICED_MILLIS = "unnoticed_ms";

    public Event {
        facts = Sorted.copyOf(facts);
    }

    /// Outside any incident, and without an author.
    public Event(long revision, int index, long wallMillis, Severity severity, String reason, String subject,
            Optional<NodeName> node, Message message, OptionalLong operation, SortedMap<String, String> facts) {
        this(revision, index, wallMillis, severity, reason, subject, node, message, operation, facts,
                OptionalLong.empty(), "");
    }

    public Event inIncident(long id) {
        return new Event(revision, index, wallMillis, severity, reason, subject, node, message, operation, facts,
                OptionalLong.of(id), author);
    }

    public Event withAuthor(String name) {
        return new Event(revision, index, wallMillis, severity, reason, subject, node, message, operation, facts,
                incident, name);
    }

    public boolean is(EventCode code) {
        return reason.equals(code.name());
    }

    /// Whose story it belongs to: "groups/orders" of "groups/orders/resources/ip".
    public String story() {
        int end = subject.indexOf('/', subject.indexOf('/') + 1);
        return end < 0 ? subject : subject.substring(0, end);
    }

    public enum Severity {
        INFO, WARNING, ERROR, CRITICAL
    }
}
