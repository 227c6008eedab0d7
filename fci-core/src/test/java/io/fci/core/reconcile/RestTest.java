package io.fci.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.reconcile.Observed.Held;
import io.fci.core.reconcile.Observed.Phase;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.reconcile.Orders.GroupOrder;
import io.fci.core.reconcile.Orders.ResourceOrder;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// How long what fails at each start rests before the next, with as many restarts as one may have.
class RestTest {
    private static final EpochKey KEY = new EpochKey(new GroupName("sql"), 5);
    private static final ResourceName APP = new ResourceName("app");

    @Test
    void whatCrashedIsBackAtOnceAndWhatGoesOnFailingEverLater() {
        assertThat(rests(ResourcePolicy.DEFAULT.restartDelayMillis(), 11)).containsExactly(0L, 500L, 1_000L, 2_000L,
                4_000L, 8_000L, 16_000L, 32_000L, 60_000L, 60_000L, 60_000L);
    }

    @Test
    void aDelayThatWasAskedForIsKept() {
        assertThat(rests(700, 4)).containsExactly(700L, 700L, 700L, 700L);
        assertThat(rests(86_400_000, 2)).containsExactly(86_400_000L, 86_400_000L);
    }

    @Test
    void noDelayIsShortEnoughToFailThirtyTimesASecond() {
        assertThat(rests(10, 4)).containsExactly(10L, 500L, 1_000L, 2_000L);
    }

    /// From each stop to the next start, looking only when there is said to be something to do.
    private static List<Long> rests(long delay, int failures) {
        var usual = ResourcePolicy.DEFAULT;
        var app = new ResourceSpec(APP, List.of(), new ResourcePolicy(usual.onFailure(), 1_000, usual.periodMillis(),
                delay, usual.checkIntervalMillis(), usual.startTimeoutMillis(), usual.stopTimeoutMillis(),
                usual.retry()),
                new ResourceKind.Process(List.of("/bin/false"), new TreeMap<>(), Optional.empty(), Optional.empty(),
                        15));
        var rests = new ArrayList<Long>();
        long now = 1_000;
        for (int failed = 1; failed <= failures; failed++) {
            long stopped = now;
            var orders = new Orders(List.of(new GroupOrder(KEY.group(), 2, KEY.epoch(), true, new GroupSpec(List.of(),
                    List.of(), GroupSpec.FailoverPolicy.DEFAULT, List.of(app), ""),
                    Sorted.with(Sorted.empty(), APP,
                            new ResourceOrder(failed + 1, false, false, false, false, failed, false)))));
            var held = new TreeMap<EpochKey, Held>();
            held.put(KEY, new Held(2, true, false, Sorted.with(Sorted.empty(), APP,
                    new Observed.Resource(app, failed, Phase.IDLE, true, stopped, 0, false))));
            var observed = new Observed(held, new TreeSet<>());
            while (Reconcile.steps(orders, observed, 2, now).isEmpty()) {
                now = Reconcile.nextLook(orders, observed, now, now + 100_000_000);
            }
            rests.add(now - stopped);
        }
        return rests;
    }
}
