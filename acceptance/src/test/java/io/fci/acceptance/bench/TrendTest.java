package io.fci.acceptance.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.bench.Trend.Verdict;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TrendTest {
    private static final int WINDOW = 90;
    private static final int ALLOWANCE = 10;
    private static final int HOUR = 720;

    @Test
    void aHistoryThatFillsDuringWarmUpIsSteady() {
        assertThat(verdict(HOUR, i -> Math.min(i, HOUR / 2))).isEqualTo(Verdict.STEADY);
    }

    @Test
    void compactionNeitherLooksLikeALeakNorHidesOne() {
        for (int samples = HOUR; samples < HOUR + 160; samples++) {
            assertThat(verdict(samples, i -> i % 80 * 100)).isEqualTo(Verdict.STEADY);
            assertThat(verdict(samples, i -> i % 80 * 100 + i / 10)).isEqualTo(Verdict.GROWS);
        }
    }

    @Test
    void aBurstAtTheEndIsSteady() {
        assertThat(verdict(HOUR, i -> i > HOUR - 10 ? 1_000 : 0)).isEqualTo(Verdict.STEADY);
    }

    @Test
    void onlyARiseAboveTheAllowanceIsGrowth() {
        assertThat(verdict(HOUR, i -> HOUR - i)).isEqualTo(Verdict.STEADY);
        assertThat(verdict(HOUR, i -> i < 600 ? 0 : ALLOWANCE)).isEqualTo(Verdict.STEADY);
        assertThat(verdict(HOUR, i -> i < 600 ? 0 : ALLOWANCE + 1)).isEqualTo(Verdict.GROWS);
    }

    @Test
    void aShortRunIsNotJudged() {
        for (int samples = 1; samples < 4 * WINDOW; samples++) {
            assertThat(verdict(samples, i -> i)).isEqualTo(Verdict.TOO_SHORT);
        }
        assertThat(verdict(4 * WINDOW, i -> i)).isEqualTo(Verdict.GROWS);
    }

    private static Verdict verdict(int samples, LongUnaryOperator value) {
        return Trend.of(LongStream.range(0, samples).map(value).boxed().toList(), WINDOW, ALLOWANCE).verdict();
    }
}
