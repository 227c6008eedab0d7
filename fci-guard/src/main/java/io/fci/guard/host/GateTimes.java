package io.fci.guard.host;

import io.fci.guard.lease.Walls;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The times by which the gate can be prolonged without a change of the rules: each is a rule, so there are few.
///
/// @param millis ascending
record GateTimes(List<Long> millis) {
    static final GateTimes NONE = new GateTimes(List.of());

    /// So much of the lease at most is lost by rounding.
    private static final int COUNT = Walls.GATE_STEPS;

    /// @param leaseNanos the longest that is ever asked for
    static GateTimes upTo(long leaseNanos) {
        long longest = Walls.gateMillis(leaseNanos);
        var millis = new ArrayList<Long>();
        for (int part = 1; part <= COUNT; part++) {
            long time = longest * part / COUNT;
            if (time >= Walls.LEAST_GATE_MILLIS) {
                millis.add(time);
            }
        }
        return new GateTimes(List.copyOf(millis));
    }

    boolean isEmpty() {
        return millis.isEmpty();
    }

    /// Numbered from 1 on.
    <R> Stream<R> numbered(BiFunction<Integer, Long, R> what) {
        return IntStream.range(0, millis.size()).mapToObj(i -> what.apply(i + 1, millis.get(i)));
    }

    /// The number of the longest that is no longer than this; 0: there is none.
    int within(long most) {
        int number = millis.size();
        while (number > 0 && millis.get(number - 1) > most) {
            number--;
        }
        return number;
    }
}
