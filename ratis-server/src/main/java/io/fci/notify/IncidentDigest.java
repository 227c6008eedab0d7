package io.fci.notify;

import io.fci.core.explain.Incidents;
import io.fci.core.state.Event;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.State;
import java.util.Optional;
import java.util.stream.Stream;

/// Decides what a target receives for each of its events. It keeps no state, so a new leader decides the same.
record IncidentDigest(Notification.Origin origin, NotificationTarget target) {
    /// Most incidents have ended by then. A longer wait would delay the report of a group that is down.
    static final long DELAY_MILLIS = 10_000;

    /// False while the summary of the event's incident waits for the outcome. A clock that was set back ends the wait.
    boolean isDue(State state, Event event, long wallMillis) {
        return !isSummarised(event) || Math.abs(wallMillis - first(state, event).wallMillis()) >= DELAY_MILLIS;
    }

    /// Empty: an earlier summary stands for the event.
    Optional<Notification> notification(State state, Event event) {
        if (!isSummarised(event)) {
            return Optional.of(origin.of(event));
        }
        var first = first(state, event);
        if (!first.equals(event) && !escalates(state, event, first)) {
            return Optional.empty();
        }
        return Optional.of(Incidents.of(state, event.incident().orElseThrow())
                .map(incident -> origin.of(event, incident)).orElseGet(() -> origin.of(event)));
    }

    private boolean isSummarised(Event event) {
        return target.spec().perIncident() && event.incident().isPresent();
    }

    /// Whether the incident has become more severe since its summary, such as a crash loop that is given up.
    private boolean escalates(State state, Event event, Event first) {
        return Math.abs(event.wallMillis() - first.wallMillis()) >= DELAY_MILLIS
                && earlier(state, event).allMatch(other -> other.severity().compareTo(event.severity()) < 0);
    }

    private Event first(State state, Event event) {
        return earlier(state, event).findFirst().orElse(event);
    }

    private Stream<Event> earlier(State state, Event event) {
        return state.events().values().stream()
                .takeWhile(other -> other.revision() < event.revision()
                        || (other.revision() == event.revision() && other.index() < event.index()))
                .filter(other -> other.incident().equals(event.incident()) && target.wants(other));
    }
}
