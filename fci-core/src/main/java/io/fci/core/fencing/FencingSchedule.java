package io.fci.core.fencing;

import io.fci.core.fencing.FencingOrders.Trial;
import io.fci.core.fencing.FencingOrders.TurnOff;
import io.fci.core.state.Fencing.Device;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// When which order about fencing is carried out.
public final class FencingSchedule {
    /// Between two tests of a device that works, and of one that does not.
    static final long TEST_EVERY = 300_000;
    static final long TEST_FAILING_EVERY = 60_000;

    /// The first test of a device, so that a mistake is told soon; spread, so that a switch is not asked by all at once.
    static final long FIRST_TEST_WITHIN = 10_000;

    private static final int MOST_TESTS_AT_ONCE = 4;

    private final Map<TurnOff, Long> due = new LinkedHashMap<>();
    private final Map<Trial, Long> nextTest = new LinkedHashMap<>();
    private final Set<TurnOff> begun = new LinkedHashSet<>();
    private final Set<Trial> testing = new LinkedHashSet<>();
    private FencingOrders orders = FencingOrders.NONE;

    /// What has to be begun now. An order to turn off is begun once; the next attempt is another order.
    public record Due(List<TurnOff> turnOffs, List<Trial> trials) {}

    public void take(FencingOrders next, long nowMillis) {
        orders = next;
        due.keySet().retainAll(next.turnOffs());
        begun.retainAll(next.turnOffs());
        nextTest.keySet().retainAll(next.trials());
        next.turnOffs().forEach(order -> due.putIfAbsent(order, nowMillis + order.pauseMillis()));
        next.trials().forEach(trial -> nextTest.putIfAbsent(trial, nowMillis + spread(trial)));
    }

    public boolean stands(TurnOff order) {
        return orders.turnOffs().contains(order);
    }

    public Due due(long nowMillis) {
        var turnOffs = new ArrayList<TurnOff>();
        for (var order : orders.turnOffs()) {
            if (due.get(order) <= nowMillis && begun.add(order)) {
                turnOffs.add(order);
            }
        }
        var trials = new ArrayList<Trial>();
        for (var trial : orders.trials()) {
            if (nextTest.get(trial) <= nowMillis && testing.size() < MOST_TESTS_AT_ONCE && !isBusy(trial)) {
                testing.add(trial);
                trials.add(trial);
            }
        }
        return new Due(turnOffs, trials);
    }

    /// One thing at a time is asked of a device.
    private boolean isBusy(Trial trial) {
        return testing.contains(trial) || begun.stream().anyMatch(o -> o.target().equals(trial.target()));
    }

    public void tested(Trial trial, boolean works, long nowMillis) {
        testing.remove(trial);
        nextTest.computeIfPresent(trial, (t, before) -> nowMillis + (works ? TEST_EVERY : TEST_FAILING_EVERY));
    }

    private static long spread(Trial trial) {
        Device device = trial.device();
        return Math.floorMod((trial.target() + "/" + device.id()).hashCode(), FIRST_TEST_WITHIN);
    }
}
