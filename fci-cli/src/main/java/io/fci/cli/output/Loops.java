package io.fci.cli.output;

import io.fci.v1.Event;
import io.fci.v1.Operation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Makes one line of what happened to something again and again: a process that fails at each start would fill the screen.
public final class Loops {
    /// Fewer times are told one by one.
    private static final int LEAST = 3;
    /// Lines that a round may have: a failure, a restart, a start and what came of it for each resource.
    private static final int LONGEST = 12;

    /// The events of a loop that concern a whole group or node.
    private static final Set<String> OF_WHOLE_SUBJECT = Set.of("GROUP_ONLINE", "GROUP_ASSIGNED", "GROUP_STOPPING",
            "GROUP_RELEASED", "GROUP_MOVING", "GROUP_MOVED", "GROUP_FAILING_OVER", "GROUP_RETRIED", "NODE_UP",
            "NODE_LOST", "NODE_TORN_DOWN", "FENCING_STARTED", "FENCING_FAILED");

    private Loops() {}

    /// Something that happened.
    ///
    /// @param about whose story it is
    /// @param weight of the line that speaks for its round; the highest does
    /// @param kind equal for lines that repeat each other
    public record Line(Instant time, String about, int weight, String text, String kind) {}

    /// Events repeat each other if they have the same code and subject. Process IDs, durations and counts differ from
    /// round to round, so the text counts only if nothing else says what an event is about.
    public static String kindOf(Event event) {
        var resource = event.getMetadataOrDefault("resource", "");
        boolean identified = OF_WHOLE_SUBJECT.contains(event.getReason()) || !resource.isEmpty();
        // Only the text tells one failure of a resource from another.
        var failure = event.getReason().equals("RESOURCE_FAILED") ? event.getMessage().replaceAll("[0-9]+", "") : "";
        return String.join(" ", event.getReason(), event.getSubject(), event.getNode(), resource,
                event.getMetadataOrDefault("cause", ""), identified ? failure : event.getMessage());
    }

    public static String kindOf(Operation operation) {
        return String.join(" ", operation.getKind().name(), operation.getCause().name(), operation.getState().name(),
                operation.getFromNode(), operation.getToNode());
    }

    /// @param until how to write a time
    public static List<Line> shortened(List<Line> lines, Function<Instant, String> until) {
        var stories = new LinkedHashMap<String, List<Line>>();
        lines.forEach(line -> stories.computeIfAbsent(line.about(), key -> new ArrayList<>()).add(line));
        var all = new ArrayList<Line>();
        stories.values().forEach(story -> shorten(story, until, all));
        all.sort(Comparator.comparing(Line::time));
        return all;
    }

    private static void shorten(List<Line> story, Function<Instant, String> until, List<Line> to) {
        var kinds = story.stream().map(Line::kind).toList();
        for (int at = 0; at < story.size();) {
            int length = 1;
            while (length <= LONGEST && rounds(kinds, at, length) < LEAST) {
                length++;
            }
            if (length > LONGEST) {
                to.add(story.get(at++));
                continue;
            }
            int rounds = rounds(kinds, at, length);
            var speaker = story.subList(at, at + length).stream().max(Comparator.comparingInt(Line::weight))
                    .orElseThrow();
            at += rounds * length;
            to.add(new Line(speaker.time(), speaker.about(), speaker.weight(), speaker.text() + " (" + rounds
                    + " times until " + until.apply(story.get(at - 1).time()) + ")", speaker.kind()));
        }
    }

    /// How often the lines from there on come one after the other.
    private static int rounds(List<String> kinds, int from, int length) {
        int rounds = 1;
        while (from + (rounds + 1) * length <= kinds.size() && kinds.subList(from, from + length)
                .equals(kinds.subList(from + rounds * length, from + (rounds + 1) * length))) {
            rounds++;
        }
        return from + length <= kinds.size() ? rounds : 0;
    }
}
