package io.fci.guard.executor.ownership;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.executor.ownership.CleanupRecords.Entry;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.HandsRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CleanupScheduleTest {
    private static final long TIMEOUT = 60_000_000_000L;

    private final Entry database = entry(3, "a");
    private final Entry other = entry(2, "b");
    private final Entry disk = entry(1, "a");
    private final CleanupSchedule schedule = new CleanupSchedule(List.of(database, other, disk), List.of());

    private static Entry entry(long number, String group) {
        return new Entry(number, new HandsRequest.Examine(new HandsRequest.Spawn(new Claim(1, group, 1), "r" + number,
                List.of("/bin/stop"), Map.of(), Optional.empty(), Optional.empty()), 60_000));
    }

    @Test
    void aGroupKeepsItsOrderUntilTheTimeoutOfAFailingCommandExpires() {
        assertThat(schedule.due(0)).containsExactly(database, other);
        schedule.finished(other, StopResult.stopped(), 0);
        schedule.finished(database, new StopResult.NotStopped("busy"), 0);
        assertThat(schedule.due(1)).isEmpty();
        assertThat(schedule.due(CleanupSchedule.RETRY_NANOS)).containsExactly(database);
        schedule.finished(database, new StopResult.NotStopped("busy"), TIMEOUT);
        assertThat(schedule.due(TIMEOUT)).containsExactly(disk);
        schedule.finished(disk, StopResult.stopped(), TIMEOUT);
        assertThat(schedule.isOver()).isTrue();
        assertThat(((StopResult.NotStopped) schedule.result()).reason())
                .contains("'r3'", "busy").doesNotContain("'r1'", "'r2'");
    }

    @Test
    void aCommandThatNeverReturnsIsGivenUpUnlessItAskedForMoreTime() {
        schedule.due(0);
        schedule.extended(other, 3 * TIMEOUT);
        assertThat(schedule.due(2 * TIMEOUT)).containsExactly(disk);
        schedule.finished(other, StopResult.stopped(), 2 * TIMEOUT);
        schedule.finished(database, StopResult.stopped(), 2 * TIMEOUT);
        assertThat(schedule.isOver()).as("a late result does not count for the next command").isFalse();
        assertThat(((StopResult.NotStopped) schedule.result()).reason())
                .contains("'r3'", "hangs").doesNotContain("'r2'");
    }

    @Test
    void slowCommandsMakeRoomForOthersUpToTheBound() {
        var many = new CleanupSchedule(IntStream.range(0, 500).mapToObj(i -> entry(i, "g" + i)).toList(), List.of());
        int running = many.due(0).size() + many.due(1).size();
        assertThat(running).isEqualTo(CleanupSchedule.MAX_STARTING);
        for (int i = 1; i < 30; i++) {
            running += many.due(i * CleanupSchedule.SLOW_NANOS).size();
        }
        assertThat(running).isEqualTo(CleanupSchedule.MAX_RUNNING);
    }
}
