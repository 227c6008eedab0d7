package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.cli.output.Loops.Line;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopsTest {
    private final List<Line> lines = new ArrayList<>();

    private void happens(String about, int weight, String text) {
        lines.add(new Line(Instant.ofEpochSecond(lines.size()), about, weight, text));
    }

    private List<String> told() {
        return Loops.shortened(lines, time -> time.getEpochSecond() + "").stream().map(Line::text).toList();
    }

    @Test
    void aLoopIsOneLineAlsoWhenOthersHaveTheirStoriesMeanwhile() {
        happens("groups/a", 0, "a is created");
        for (int i = 0; i < 5; i++) {
            happens("groups/a", 1, "web failed: process " + (4_000 + i) + " exited with status 1");
            happens("groups/b", 0, "step " + "abcde".charAt(i) + " of b");
            happens("groups/a", 0, "web restarts, " + i + " of 9");
        }
        happens("groups/a", 2, "a stays failed");
        assertThat(told()).containsExactly("a is created",
                "web failed: process 4000 exited with status 1 (5 times until 15)", "step a of b", "step b of b",
                "step c of b", "step d of b", "step e of b", "a stays failed");
    }

    @Test
    void eachNodeHasItsOwnLine() {
        for (var node : List.of("n1", "n2", "n3", "n4")) {
            happens("groups/a", 1, "node " + node + " could not start group a");
        }
        assertThat(told()).hasSize(4);
    }

    @Test
    void whatHappensTwiceIsToldTwice() {
        happens("groups/a", 0, "it moves to n1");
        happens("groups/a", 0, "it moves to n1");
        assertThat(told()).hasSize(2);
    }
}
