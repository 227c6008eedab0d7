package io.fci.cli.output;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Function;

/// Makes one line of what happened to something again and again: a process that fails at each start would fill the screen.
public final class Loops {
    /// Fewer times are told one by one.
    private static final int LEAST = 3;
    /// Lines that a round may have: a failure, a restart, a start and what came of it for each resource.
    private static final int LONGEST = 12;

    private Loops() {}

    /// Something that happened.
    ///
    /// @param about whose story it is
    /// @param weight of the line that speaks for its round; the highest does
    public record Line(Instant time, String about, int weight, String text) {
        /// The same with other numbers: process ids, durations and counts differ from round to round. One within a word is part of a name.
        private String kind() {
            return text.replaceAll("(?<![A-Za-z0-9])[0-9]+", "0");
        }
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
                    + " times until " + until.apply(story.get(at - 1).time()) + ")"));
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
