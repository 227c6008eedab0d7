package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.cli.output.Loops.Line;
import io.fci.v1.Event;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoopsTest {
    private final List<Line> lines = new ArrayList<>();

    private void happens(String about, int weight, String text) {
        happens(about, weight, text, Event.newBuilder().setReason("GROUP_UPDATED"));
    }

    private void happens(String about, int weight, String text, Event.Builder event) {
        lines.add(new Line(Instant.ofEpochSecond(lines.size()), about, weight, text,
                Loops.kindOf(event.setSubject(about).setMessage(text).build())));
    }

    private static Event.Builder of(String resource, String reason) {
        return Event.newBuilder().setReason(reason).putMetadata("resource", resource);
    }

    @Test
    void resourcesWhoseNamesDifferOnlyInANumberAreNoLoop() {
        for (int i = 1; i <= 6; i++) {
            happens("groups/a", 0, "web-" + i + " is online", of("web-" + i, "RESOURCE_ONLINE"));
            // From a node that does not name the resource.
            happens("groups/b", 0, "web-" + i + " is online", Event.newBuilder().setReason("RESOURCE_ONLINE"));
        }
        assertThat(told()).hasSize(12);
    }

    private List<String> told() {
        return Loops.shortened(lines, time -> time.getEpochSecond() + "").stream().map(Line::text).toList();
    }

    @Test
    void aLoopIsOneLineAlsoWhenOthersHaveTheirStoriesMeanwhile() {
        happens("groups/a", 0, "a is created");
        for (int i = 0; i < 5; i++) {
            happens("groups/a", 1, "web failed: process " + (4_000 + i) + " exited with status 1",
                    of("web", "RESOURCE_FAILED"));
            happens("groups/b", 0, "step " + "abcde".charAt(i) + " of b");
            happens("groups/a", 0, "web restarts, " + i + " of 9", of("web", "RESOURCE_RESTARTING"));
        }
        happens("groups/a", 2, "a stays failed");
        assertThat(told()).containsExactly("a is created",
                "web failed: process 4000 exited with status 1 (5 times until 15)", "step a of b", "step b of b",
                "step c of b", "step d of b", "step e of b", "a stays failed");
    }

    @Test
    void differentFailuresOfAResourceAreNoLoop() {
        for (var reason : List.of("has become read-only", "is not mounted", "is not mounted")) {
            happens("groups/a", 1, "data failed: /srv/data " + reason, of("data", "RESOURCE_FAILED"));
        }
        assertThat(told()).hasSize(3);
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
