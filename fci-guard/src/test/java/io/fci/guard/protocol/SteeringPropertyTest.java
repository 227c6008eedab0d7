package io.fci.guard.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Scale;
import net.jqwik.api.constraints.Size;

/// Two clocks of one machine: one that nobody touches, and one whose rate a time service changes again and again.
class SteeringPropertyTest {
    private static final long LONGEST = 20_000_000_000L;

    /// True time until the steered clock has counted `counted`, with these rates one after the other.
    private static double passed(long counted, List<Double> rates) {
        double real = 0;
        double share = counted / (double) rates.size();
        for (double rate : rates) {
            real += share / (1 + rate);
        }
        return real;
    }

    @Property
    void whatIsCountedWithinATimeEndsInIt(@ForAll @LongRange(min = 0, max = LONGEST) long nanos,
            @ForAll @Size(min = 1, max = 9) List<@Scale(4) @DoubleRange(min = -Steering.BOUND, max = Steering.BOUND) Double> rates) {
        double passed = passed(Steering.within(nanos), rates);
        assertThat(passed).isLessThanOrEqualTo(nanos + 1);
        assertThat(passed).as("and is no waste").isGreaterThanOrEqualTo(nanos * 0.81 - 2);
        assertThat(passed(nanos, rates)).isLessThanOrEqualTo(Steering.longest(nanos) + 1);
    }

    @Property
    void withoutTheMarginASlowClockIsTooLate(@ForAll @LongRange(min = 1_000_000, max = LONGEST) long nanos) {
        assertThat(passed(nanos, List.of(-0.083333))).isGreaterThan(nanos * 1.09);
    }

    /// An end that has passed stays one.
    @Property
    void whatIsOverIsOver(@ForAll @LongRange(min = -LONGEST, max = 0) long nanos) {
        assertThat(Steering.within(nanos)).isLessThanOrEqualTo(0);
    }
}
