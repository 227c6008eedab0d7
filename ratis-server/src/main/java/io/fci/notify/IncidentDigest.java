package io.fci.notify;

import io.fci.core.explain.IncidentSummaries;
import io.fci.core.state.Event;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.State;
import java.util.HashSet;
import java.util.Optional;

/// Decides what a target receives for each of its events. It keeps no state, so a new leader decides the same.
record IncidentDigest(Notification.Origin origin, NotificationTarget target) {
    /// Most incidents have ended by then. A longer wait would delay the report of a group that is down.
    static final long DELAY_MILLIS = 10_000;

    /// False while the event's summary waits for the outcome. A clock that was set back ends the wait.
    boolean isDue(State state, Event event, long wallMillis) {
        return !isSummarised(event) || isLate(event, wallMillis) || !beginsSummary(state, event);
    }

    /// Empty: an earlier summary stands for the event.
    Optional<Notification> notification(State state, Event event) {
        if (!isSummarised(event)) {
            return Optional.of(origin.of(event));
        }
        if (!beginsSummary(state, event)) {
            return Optional.empty();
        }
        return Optional.of(IncidentSummaries.of(state, event.incident().orElseThrow())
                .map(incident -> origin.of(event, incident)).orElseGet(() -> origin.of(event)));
    }

    private boolean isSummarised(Event event) {
        return target.spec().perIncident() && event.incident().isPresent();
    }

    private static boolean isLate(Event event, long wallMillis) {
        return Math.abs(wallMillis - event.wallMillis()) >= DELAY_MILLIS;
    }

    /// The first event that this target gets does. A later one does if the last summary did not cover it and the
    /// incident has become worse: more severe, or critical for another group.
    private boolean beginsSummary(State state, Event event) {
        var worst = Event.Severity.INFO;
        var critical = new HashSet<String>();
        Optional<Event> summarised = Optional.empty();
        for (var each : state.events().values()) {
            boolean last = each.revision() == event.revision() && each.index() == event.index();
            if (last || (each.incident().equals(event.incident()) && each.revision() > target.revision()
                    && target.wants(each))) {
                boolean worse = (each.severity() == Event.Severity.CRITICAL && critical.add(each.story()))
                        || each.severity().compareTo(worst) > 0;
                boolean begins = summarised.map(earlier -> worse && isLate(earlier, each.wallMillis())).orElse(true);
                if (last) {
                    return begins;
                }
                worst = worse ? each.severity() : worst;
                summarised = begins ? Optional.of(each) : summarised;
            }
        }
        // The event has left the history, and with it the evidence of a summary.
        return true;
    }
}
