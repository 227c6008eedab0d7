package io.fci.copy.postgresql;

import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// A set of [WalFiles.Segment]s, as ranges of numbers on each timeline.
final class WalRanges {
    /// The end of each range, which it excludes, by its beginning. Ranges neither overlap nor touch.
    private final NavigableMap<WalFiles.Segment, Long> ends = new TreeMap<>();

    record Range(long timeline, long from, long to) {}

    static WalRanges of(List<WalFiles.Segment> segments) {
        var ranges = new WalRanges();
        segments.forEach(ranges::add);
        return ranges;
    }

    void add(long timeline, long from, long to) {
        if (from >= to) {
            return;
        }
        var before = ends.floorEntry(new WalFiles.Segment(timeline, from));
        long start = before != null && before.getKey().timeline() == timeline && before.getValue() >= from
                ? before.getKey().number()
                : from;
        var covered = ends.subMap(new WalFiles.Segment(timeline, start), true, new WalFiles.Segment(timeline, to),
                true);
        long end = covered.values().stream().reduce(to, Math::max);
        covered.clear();
        ends.put(new WalFiles.Segment(timeline, start), end);
    }

    void add(WalFiles.Segment segment) {
        add(segment.timeline(), segment.number(), segment.number() + 1);
    }

    void addAll(WalRanges other) {
        other.ranges().forEach(range -> add(range.timeline(), range.from(), range.to()));
    }

    boolean contains(WalFiles.Segment segment) {
        var range = ends.floorEntry(segment);
        return range != null && range.getKey().timeline() == segment.timeline() && segment.number() < range.getValue();
    }

    List<Range> ranges() {
        return ends.entrySet().stream()
                .map(each -> new Range(each.getKey().timeline(), each.getKey().number(), each.getValue())).toList();
    }

    List<WalFiles.Segment> first(int count) {
        return ranges().stream().flatMap(range -> LongStream.range(range.from(), range.to()).limit(count)
                .mapToObj(number -> new WalFiles.Segment(range.timeline(), number))).limit(count).toList();
    }

    long size() {
        return ranges().stream().mapToLong(range -> range.to() - range.from()).sum();
    }

    boolean isEmpty() {
        return ends.isEmpty();
    }

    WalRanges without(WalRanges other) {
        var rest = new WalRanges();
        for (var range : ranges()) {
            long from = range.from();
            for (var removed : other.ranges()) {
                if (removed.timeline() == range.timeline() && removed.to() > from) {
                    rest.add(range.timeline(), from, Math.min(removed.from(), range.to()));
                    from = removed.to();
                }
            }
            rest.add(range.timeline(), from, range.to());
        }
        return rest;
    }

    /// One line for each range, after this word.
    String lines(String word) {
        return ranges().stream().map(each -> word + " " + each.timeline() + " " + each.from() + " " + each.to() + "\n")
                .collect(Collectors.joining());
    }

    /// Adds the ranges of [#lines], and skips all other lines.
    WalRanges addLines(String word, String text) {
        text.lines().filter(line -> line.matches(word + "( [0-9]{1,18}){3}")).map(line -> line.split(" ", -1))
                .forEach(words -> add(Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3])));
        return this;
    }
}
