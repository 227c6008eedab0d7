package io.fci.acceptance.workloads;

import static io.fci.acceptance.safety.Witness.ADDRESS;
import static io.fci.acceptance.safety.Witness.ANSWER;
import static io.fci.acceptance.safety.Witness.FRAME;
import static io.fci.acceptance.safety.Witness.PLACE;
import static io.fci.acceptance.safety.Witness.PROCESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.safety.Overlap;
import io.fci.acceptance.safety.Span;
import io.fci.acceptance.safety.Witness;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ActivityTest {
    private static final long PAUSE = 100;
    /// n1 is paused from 100 to 200, and n2 takes over at 120.
    private static final List<Span> TAKEOVER = List.of(new Span(ADDRESS, "n1", 0, 0, 205),
            new Span(PROCESS, "n1", 1, 0, 203), new Span(PLACE, "n1", 1, 0, 99), new Span(PLACE, "n1", 1, 201, 204),
            new Span(FRAME, "n1", 0, 0, 99), new Span(ADDRESS, "n2", 0, 120, 300), new Span(PROCESS, "n2", 2, 125, 300),
            new Span(PLACE, "n2", 2, 122, 300), new Span(FRAME, "n2", 0, 121, 200),
            new Span(ANSWER, "n2", 2, 130, 129));

    @Test
    void whatAPausedMachineKeepsIsReportedButIsNoOverlap() {
        assertThat(new Activity(TAKEOVER).overlaps()).isNotEmpty();
        assertThat(overlapsWith()).isEmpty();
        assertThat(new Activity(TAKEOVER).lastRunning("n1", PAUSE)).isEqualTo(204);
    }

    @Test
    void whatReachesAClientAfterThePauseIsAnOverlap() {
        assertThat(overlapsWith(new Span(ANSWER, "n1", 1, 203, 202))).containsExactly(ANSWER);
        assertThat(overlapsWith(new Span(FRAME, "n1", 0, 202, 202))).containsExactly(FRAME);
    }

    @Test
    void whatTheMachineStartsAfterThePauseIsAnOverlap() {
        assertThat(overlapsWith(new Span(ADDRESS, "n1", 0, 250, 260))).containsExactly(ADDRESS);
        assertThat(overlapsWith(new Span(PROCESS, "n1", 3, 250, 260))).containsExactly(PROCESS);
    }

    @Test
    void aWitnessIsBlindUnlessItSawTheGroupBeforeAndAfterTheEvent() {
        assertThat(new Activity(TAKEOVER).blindAmong(List.of(Witness.values()), PAUSE, 200))
                .containsExactly(ANSWER, FRAME);
        assertThat(new Activity(List.of()).blindAmong(List.of(ADDRESS), PAUSE, 200)).containsExactly(ADDRESS);
    }

    private static List<Witness> overlapsWith(Span... more) {
        return new Activity(Stream.concat(TAKEOVER.stream(), Stream.of(more)).toList()).withMachineStopped("n1", PAUSE)
                .overlaps().stream().map(Overlap::witness).toList();
    }
}
