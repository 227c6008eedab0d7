package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WalRangesTest {
    private static final int NUMBERS = 24;

    @Test
    void rangesAreTheSetOfTheirSegments() {
        LongStream.range(0, 500).forEach(WalRangesTest::check);
    }

    private static void check(long seed) {
        var random = new Random(seed);
        var added = new TreeSet<WalFiles.Segment>();
        var removed = new TreeSet<WalFiles.Segment>();
        var rest = fill(random, added).without(fill(random, removed));
        var read = new WalRanges().addLines("archived", rest.lines("archived") + "wanted 1 0 99\narchived x\n");
        for (int timeline = 0; timeline < 3; timeline++) {
            for (int number = 0; number <= NUMBERS; number++) {
                var segment = new WalFiles.Segment(timeline, number);
                assertThat(read.contains(segment)).as("seed %d: %s", seed, segment)
                        .isEqualTo(added.contains(segment) && !removed.contains(segment));
            }
        }
    }

    private static WalRanges fill(Random random, Set<WalFiles.Segment> model) {
        var ranges = new WalRanges();
        for (int left = random.nextInt(12); left > 0; left--) {
            int timeline = random.nextInt(3);
            int from = random.nextInt(NUMBERS);
            int to = Math.min(NUMBERS, from + random.nextInt(8));
            ranges.add(timeline, from, to);
            LongStream.range(from, to).forEach(number -> model.add(new WalFiles.Segment(timeline, number)));
        }
        return ranges;
    }
}
