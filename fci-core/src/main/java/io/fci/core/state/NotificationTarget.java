package io.fci.core.state;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A webhook or program that receives events, and how far their delivery has got. From [Feature#NOTIFICATIONS] on.
///
/// @param revision at which the specification was set; results for an earlier one are ignored
public record NotificationTarget(Spec spec, long revision, Progress progress) {
    public static final int MAX_TARGETS = 16;
    public static final int MAX_DESTINATION_CHARACTERS = 4_096;
    public static final int MAX_COMMAND_WORDS = 64;
    public static final int MAX_FAILURE_CHARACTERS = 200;

    private static final String SUBJECT_PREFIX = "notifications/";

    /// @param perIncident it receives one summary in place of the events of an incident
    public record Spec(String name, Destination destination, Event.Severity minSeverity, boolean perIncident) {
        public Spec(String name, Destination destination, Event.Severity minSeverity) {
            this(name, destination, minSeverity, false);
        }
    }

    /// May hold secrets, so it prints none of its content.
    public sealed interface Destination {}

    public record Webhook(String url) implements Destination {
        @Override
        public String toString() {
            return "webhook";
        }
    }

    public record Program(List<String> command) implements Destination {
        public Program {
            command = List.copyOf(command);
        }

        @Override
        public String toString() {
            return "program";
        }
    }

    /// @param cursor the number of the last event that needs no more delivery
    /// @param failure why deliveries fail
    /// @param dropped events that were given up, or left the history ahead of the cursor
    /// @param droppedAnnounced how many of those an event has reported
    public record Progress(long cursor, Optional<String> failure, long dropped, long droppedAnnounced) {}

    /// Failing to deliver such an event must cause no further event, or two failing targets would keep each other busy.
    public static boolean isAboutNotifications(Event event) {
        return event.subject().startsWith(SUBJECT_PREFIX);
    }

    public String name() {
        return spec.name();
    }

    public String subject() {
        return SUBJECT_PREFIX + name();
    }

    public boolean wants(Event event) {
        return event.severity().compareTo(spec.minSeverity()) >= 0
                || (event.is(EventCode.NOTIFICATIONS_DROPPED) && event.subject().equals(subject()));
    }

    /// The events that await delivery, oldest first, with their numbers.
    public List<Map.Entry<Long, Event>> pending(State state) {
        return state.events().tailMap(progress.cursor() + 1).entrySet().stream()
                .filter(entry -> wants(entry.getValue())).toList();
    }

    /// Drops are announced only while the target works, so that it receives the announcement.
    public boolean hasDropsToAnnounce() {
        return progress.failure().isEmpty() && progress.dropped() > progress.droppedAnnounced();
    }

    public NotificationTarget with(Progress next) {
        return new NotificationTarget(spec, revision, next);
    }

    /// Counts the pending events among those that leave the history. Later, a gap would not show their severity.
    NotificationTarget afterForgetting(Map<Long, Event> forgotten) {
        long lost = forgotten.entrySet().stream().filter(entry -> entry.getKey() > progress.cursor()
                && wants(entry.getValue()) && !isAboutNotifications(entry.getValue())).count();
        return lost == 0
                ? this
                : with(new Progress(progress.cursor(), progress.failure(), progress.dropped() + lost,
                        progress.droppedAnnounced()));
    }
}
