package io.fci.core.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.fencing.FencingOrders.Trial;
import io.fci.core.fencing.FencingOrders.TurnOff;
import io.fci.core.state.Fencing.Device;
import io.fci.core.state.NodeName;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FencingScheduleTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final Device DEVICE = new Device("ipmi", "fence_a", new TreeMap<>(), List.of(), 1_000, 1, false);
    private static final Trial TRIAL = new Trial(N1, 1, DEVICE);

    private final FencingSchedule schedule = new FencingSchedule();

    private static TurnOff attempt(int number, long pause) {
        return new TurnOff(N1, 7, 10 + number, number, List.of(DEVICE), pause);
    }

    @Test
    void anOrderIsBegunOnceAndAfterItsPause() {
        schedule.take(new FencingOrders(List.of(attempt(1, 0)), List.of()), 100);
        assertThat(schedule.due(100).turnOffs()).containsExactly(attempt(1, 0));
        assertThat(schedule.due(200).turnOffs()).isEmpty();
        schedule.take(new FencingOrders(List.of(attempt(2, 5_000)), List.of()), 300);
        assertThat(schedule.stands(attempt(1, 0))).isFalse();
        assertThat(schedule.due(5_299).turnOffs()).isEmpty();
        assertThat(schedule.due(5_300).turnOffs()).containsExactly(attempt(2, 5_000));
    }

    @Test
    void aDeviceIsTestedSoonThenSeldom() {
        schedule.take(new FencingOrders(List.of(), List.of(TRIAL)), 0);
        assertThat(schedule.due(FencingSchedule.FIRST_TEST_WITHIN).trials()).containsExactly(TRIAL);
        assertThat(schedule.due(FencingSchedule.TEST_EVERY * 10).trials()).as("while one is under way").isEmpty();
        schedule.tested(TRIAL, true, 20_000);
        assertThat(schedule.due(20_000 + FencingSchedule.TEST_EVERY - 1).trials()).isEmpty();
        assertThat(schedule.due(20_000 + FencingSchedule.TEST_EVERY).trials()).containsExactly(TRIAL);
        schedule.tested(TRIAL, false, 400_000);
        assertThat(schedule.due(400_000 + FencingSchedule.TEST_FAILING_EVERY).trials()).containsExactly(TRIAL);
    }

    @Test
    void aDeviceThatTurnsSomethingOffIsNotTested() {
        schedule.take(new FencingOrders(List.of(attempt(1, 0)), List.of(TRIAL)), 0);
        var due = schedule.due(FencingSchedule.FIRST_TEST_WITHIN);
        assertThat(due.turnOffs()).hasSize(1);
        assertThat(due.trials()).isEmpty();
        schedule.take(new FencingOrders(List.of(), List.of(TRIAL)), FencingSchedule.FIRST_TEST_WITHIN);
        assertThat(schedule.due(FencingSchedule.FIRST_TEST_WITHIN).trials()).hasSize(1);
    }
}
