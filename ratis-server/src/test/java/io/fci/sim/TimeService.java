package io.fci.sim;

import io.fci.guard.protocol.Steering;
import java.util.List;

/// What sets the time of day of machines right, and makes most of their clocks faster or slower for that: by as much as ntpd
/// and chrony do unless they are told otherwise, and as `adjtimex` takes from anybody.
record TimeService(Timeline time, Dice dice) {
    private static final List<Double> RATES = List.of(0.0, 5e-4, 0.083_333, Steering.BOUND);

    void corrects(Host host) {
        time.after(dice.between(Timeline.SECOND, 20 * Timeline.SECOND), () -> {
            host.steer(dice.oneIn(2) ? dice.pick(RATES) : -dice.pick(RATES));
            corrects(host);
        });
    }
}
