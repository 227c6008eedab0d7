package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import io.fci.v1.Operation;
import io.fci.v1.Step;
import java.io.PrintWriter;
import java.io.Writer;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class StepLinesTest {
    private static final Terminal TERMINAL = new Terminal(new PrintWriter(Writer.nullWriter()),
            new PrintWriter(Writer.nullWriter()), false);
    private static final Pattern SECONDS = Pattern.compile("(-?[0-9]+\\.[0-9]{2})s");
    private static final long CREATED_MILLIS = 1_800_000_000_000L;

    @Test
    void waitsAreShownAndParallelStepsCountOnce() {
        assertThat(lines(500, step(Step.Action.ACTION_STOP, "web", "n1", 10, 20),
                step(Step.Action.ACTION_ASSIGN, "epoch 7", "n2", 200, 0),
                step(Step.Action.ACTION_START, "ip", "n2", 220, 100),
                step(Step.Action.ACTION_START, "web", "n2", 220, 280))).containsExactly(
                        "  wait        before stop       n1        0.01s",
                        "  stop        web               n1        0.02s",
                        "  wait        before assign     n2        0.17s",
                        "  assign      epoch 7           n2        0.00s",
                        "  wait        before start      n2        0.02s",
                        "  start       ip                n2        0.10s",
                        "  start       web               n2        0.18s  (280 ms, overlaps the above)");
    }

    @Test
    void theHistoryAddsUpTheTimeBetweenSteps() {
        var failover = Operation.newBuilder().addSteps(step(Step.Action.ACTION_DETECT, "n1", "n1", -610, 610))
                .addSteps(step(Step.Action.ACTION_ASSIGN, "epoch 7", "n2", 0, 0));
        assertThat(StepLines.timeBetweenSteps(failover.build())).isEmpty();
        failover.addSteps(step(Step.Action.ACTION_START, "ip", "n2", 90, 10))
                .addSteps(step(Step.Action.ACTION_START, "web", "n2", 70, 100));
        assertThat(StepLines.timeBetweenSteps(failover.build())).contains("0.07s");
    }

    @Test
    void theTimeBeforeTheOutageIsDeducted() {
        assertThat(lines(300, step(Step.Action.ACTION_STOP, "db", "n1", 2_000, 300))).containsExactly(
                "  wait        before stop       n1        2.00s",
                "  stop        db                n1        0.30s",
                "  minus       still serving     -         -2.00s");
    }

    @Test
    void clocksThatDifferByAMillisecondAddNoLine() {
        assertThat(lines(105, step(Step.Action.ACTION_START, "web", "n2", 0, 104)))
                .containsExactly("  start       web               n2        0.11s");
    }

    @Test
    void anyTimelineAddsUpToThePrintedOutage() {
        var random = new Random(1);
        for (int round = 0; round < 500; round++) {
            var steps = new Step[random.nextInt(12)];
            for (int i = 0; i < steps.length; i++) {
                steps[i] = step(Step.Action.ACTION_START, "web", "n2", random.nextInt(-50, 60 * (i + 1)),
                        random.nextInt(80));
            }
            int outage = random.nextInt(1_500);
            var lines = lines(outage, steps);
            var sum = lines.stream().flatMap(line -> SECONDS.matcher(line).results())
                    .map(time -> new BigDecimal(time.group(1))).reduce(new BigDecimal("0.00"), BigDecimal::add);
            assertThat(sum + "s").as("%s", lines).isEqualTo(DurationText.exact(duration(outage)));
        }
    }

    /// The steps arrive one at a time, the last one together with the end. Each state is seen twice.
    private static List<String> lines(int outageMillis, Step... steps) {
        var timeline = StepLines.timeline(TERMINAL);
        var operation = Operation.newBuilder().setState(Operation.State.STATE_RUNNING).setCreateTime(time(0));
        var lines = new ArrayList<String>();
        for (var step : steps) {
            lines.addAll(timeline.next(operation.build()));
            assertThat(timeline.next(operation.build())).isEmpty();
            operation.addSteps(step);
        }
        operation.setState(Operation.State.STATE_SUCCEEDED).setOutage(duration(outageMillis));
        lines.addAll(timeline.next(operation.build()));
        assertThat(timeline.next(operation.build())).isEmpty();
        return lines;
    }

    private static Step step(Step.Action action, String target, String node, int startMillis, int millis) {
        return Step.newBuilder().setAction(action).setTarget(target).setNode("nodes/" + node)
                .setState(Step.State.STATE_SUCCEEDED).setStartTime(time(startMillis)).setElapsed(duration(millis))
                .build();
    }

    private static Timestamp time(int offsetMillis) {
        long millis = CREATED_MILLIS + offsetMillis;
        return Timestamp.newBuilder().setSeconds(millis / 1_000).setNanos((int) (millis % 1_000) * 1_000_000).build();
    }

    private static Duration duration(int millis) {
        return Duration.newBuilder().setSeconds(millis / 1_000).setNanos(millis % 1_000 * 1_000_000).build();
    }
}
