package io.fci.core.validate;

import static io.fci.core.validate.CheckResult.Verdict.FAILURE;
import static io.fci.core.validate.CheckResult.Verdict.PASS;
import static io.fci.core.validate.CheckResult.Verdict.SKIPPED;
import static io.fci.core.validate.CheckResult.Verdict.WARNING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckResult.Measure;
import io.fci.core.validate.CheckResult.Verdict;
import io.fci.core.validate.PathReading.Call;
import io.fci.core.validate.PathReading.ClockSample;
import io.fci.core.validate.PathReading.Mtu;
import io.fci.core.validate.PathReading.Port;
import io.fci.core.validate.PathReading.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasuredChecksTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final TimingBudget LAN = new TimingBudget("lan", 50, 300, 100, 150);
    private static final LeaseChecks LEASE = new LeaseChecks(A, B, 7402);
    private static final MachineChecks MACHINE = new MachineChecks(A);
    private static final long MILLI = 1_000_000;
    private static final long DAY = 86_400_000;

    @ParameterizedTest
    @CsvSource({"0,PASS", "1,PASS", "2,WARNING", "5,WARNING", "6,FAILURE", "40,FAILURE"})
    void lossFailsOnlyWhenItClearlyExceedsTheLimitOfTheProfile(long missed, Verdict verdict) {
        var loss = LEASE.renewing(40, missed, 20, true, LAN).getLast();
        assertThat(loss.verdict()).isEqualTo(verdict);
        assertThat(loss.measure().orElseThrow().limit()).isCloseTo(5.7, within(0.1));
    }

    @Test
    void aSilentPeerIsABlockedPortOnlyIfItShouldAnswer() {
        assertThat(LEASE.renewing(40, 40, 2_000, true, LAN)).map(CheckResult::verdict).containsExactly(FAILURE,
                SKIPPED);
        assertThat(LEASE.renewing(40, 40, 2_000, false, LAN)).map(CheckResult::verdict).containsOnly(SKIPPED);
        assertThat(LEASE.probing(false)).map(CheckResult::verdict).containsExactly(FAILURE, SKIPPED);
        assertThat(LEASE.probing(true)).map(CheckResult::verdict).containsExactly(PASS, SKIPPED);
    }

    @ParameterizedTest
    @CsvSource({"25,PASS,25", "26,WARNING,25", "51,FAILURE,50"})
    void latencyIgnoresOutliers(long millis, Verdict verdict, double limit) {
        var result = find(CheckId.LATENCY, "a -> b", path(Call.Status.ANSWERED, new Mtu(1_500, 1_500),
                millis(900, millis, millis, 900, millis)));
        assertThat(result.verdict()).isEqualTo(verdict);
        assertThat(result.measure()).contains(new Measure((double) millis, limit, "ms"));
    }

    @Test
    void aBlackHoleIsAttributedToItsDirection() {
        var outbound = path(Call.Status.TIMED_OUT, new Mtu(9_000, 1_500), millis(1));
        assertThat(find(CheckId.MTU, "a -> b", outbound).verdict()).isEqualTo(FAILURE);
        assertThat(outbound).noneMatch(result -> result.subject().equals("b -> a"));
        var inbound = path(Call.Status.TIMED_OUT, new Mtu(1_500, 1_500), millis(1));
        assertThat(find(CheckId.MTU, "a -> b", inbound).verdict()).isEqualTo(PASS);
        assertThat(find(CheckId.MTU, "b -> a", inbound).verdict()).isEqualTo(FAILURE);
    }

    @Test
    void nothingPassesOnAPathThatCannotBeMeasured() {
        var dead = new Port(1, Reply.UNREACHABLE);
        assertThat(PathChecks.judge(A, B,
                new PathReading(dead, dead, Optional.empty(), List.of(), Optional.empty(), List.of()), LAN))
                .map(CheckResult::verdict).containsExactly(FAILURE, FAILURE, SKIPPED, SKIPPED, SKIPPED, SKIPPED);
    }

    @ParameterizedTest
    @CsvSource({"0,0,PASS,PASS", "-5000,100,WARNING,PASS", "120000,5000,FAILURE,FAILURE", "0,-5000,PASS,FAILURE"})
    void clocks(long offsetMillis, long ppm, Verdict offset, Verdict rate) {
        var samples = samples(new Random(1), offsetMillis, ppm, MILLI);
        assertThat(ClockChecks.offset(A, B, samples).verdict()).isEqualTo(offset);
        assertThat(ClockChecks.rate(A, B, samples).verdict()).isEqualTo(rate);
    }

    @Test
    void delaysNeverCondemnAGoodClockOrAcquitABadOne() {
        var random = new Random(2);
        for (long delay = MILLI; delay < 10_000 * MILLI; delay *= 2) {
            var good = samples(random, 0, 1_900, delay);
            assertThat(ClockChecks.offset(A, B, good).verdict()).isIn(PASS, SKIPPED);
            assertThat(ClockChecks.rate(A, B, good).verdict()).isIn(PASS, SKIPPED);
            assertThat(ClockChecks.rate(A, B, samples(random, 0, 2_100, delay)).verdict()).isIn(FAILURE, SKIPPED);
        }
    }

    @ParameterizedTest
    @CsvSource({"30,1024,PASS", "31,1023,WARNING", "151,99,FAILURE"})
    void disk(long millis, long freeMebibytes, Verdict verdict) {
        assertThat(MACHINE.disk(millis(millis, 4_000, millis), freeMebibytes << 20, LAN)).map(CheckResult::verdict)
                .containsExactly(verdict, verdict);
    }

    @Test
    void realTime() {
        var yes = Optional.of(true);
        var no = Optional.of(false);
        assertThat(MACHINE.realTime(yes, yes, true, "lan").verdict()).isEqualTo(PASS);
        assertThat(MACHINE.realTime(no, Optional.empty(), true, "lan").verdict()).isEqualTo(FAILURE);
        assertThat(MACHINE.realTime(yes, no, false, "relaxed").verdict()).isEqualTo(WARNING);
        assertThat(MACHINE.realTime(yes, Optional.empty(), true, "lan").verdict()).isEqualTo(SKIPPED);
    }

    @Test
    void certificates() {
        assertThat(LongStream.of(90, 29, 6, -1).mapToObj(days -> MACHINE.certificates("a", days * DAY, List.of())))
                .map(CheckResult::verdict).containsExactly(PASS, WARNING, FAILURE, FAILURE);
        assertThat(MACHINE.certificates("a", 90 * DAY, List.of("the new key is rejected")).verdict())
                .isEqualTo(WARNING);
    }

    @Test
    void aWatchdogMustResetTheMachineBeforeTheTakeover() {
        assertThat(MACHINE.watchdog(400, LAN, List.of("other")).verdict()).isEqualTo(PASS);
        assertThat(MACHINE.watchdog(401, LAN, List.of()).verdict()).isEqualTo(FAILURE);
    }

    @Test
    void aWatchdogWhoseDriverRoundedTheTimeoutUpFails() {
        var warning = "not covered by the watchdog: it restarts this machine up to 60050 ms after the last renewal";
        assertThat(MACHINE.watchdog(400, LAN, List.of(warning)).verdict()).isEqualTo(FAILURE);
    }

    @Test
    void aDiskThatIsTooFullToProbeHasNoLatency() {
        assertThat(MACHINE.disk(millis(0, 0, 0), 15L << 20, LAN)).map(CheckResult::verdict).containsExactly(SKIPPED,
                FAILURE);
    }

    private static List<ClockSample> samples(Random random, long offsetMillis, long ppm, long maxDelayNanos) {
        var samples = new ArrayList<ClockSample>();
        long now = 0;
        for (int i = 0; i < 20; i++) {
            long read = now + random.nextLong(maxDelayNanos);
            long received = read + random.nextLong(maxDelayNanos);
            samples.add(new ClockSample(now, received, now / MILLI, 77 + read + read * ppm / 1_000_000,
                    read / MILLI + offsetMillis));
            now = received + 100 * MILLI;
        }
        return samples;
    }

    private static List<Long> millis(long... values) {
        return LongStream.of(values).mapToObj(value -> value * MILLI).toList();
    }

    private static List<CheckResult> path(Call.Status call, Mtu mtu, List<Long> connectNanos) {
        var open = new Port(1, Reply.ANSWERS);
        return PathChecks.judge(A, B,
                new PathReading(open, open, Optional.of(new Call(call, "")), connectNanos, Optional.of(mtu), List.of()),
                LAN);
    }

    private static CheckResult find(CheckId check, String subject, List<CheckResult> results) {
        return results.stream().filter(result -> result.check() == check && result.subject().equals(subject))
                .findFirst().orElseThrow();
    }
}
