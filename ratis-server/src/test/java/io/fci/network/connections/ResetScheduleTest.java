package io.fci.network.connections;

import static io.fci.network.connections.SampleClients.IPV4;
import static io.fci.network.connections.SampleClients.IPV6;
import static io.fci.network.connections.SampleClients.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.network.connections.ResetSchedule.Batch;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

class ResetScheduleTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    @Property
    void eachPeerAndEachHostGetsThreePacketsOverMoreThanHalfASecond(@ForAll @IntRange(min = 1, max = 1_000) int count) {
        var schedule = new ResetSchedule(1_000);
        assertThat(schedule.add(IPV6, range(IPV6, 0, count), 0)).isTrue();
        var times = new HashMap<Peer, List<Long>>();
        long now = 0;
        while (schedule.nanosUntilDue(now).isPresent()) {
            now += schedule.nanosUntilDue(now).getAsLong();
            var peers = schedule.next(now).orElseThrow().peers();
            assertThat(peers).hasSizeLessThanOrEqualTo(Hands.MOST_PEERS);
            for (var peer : peers) {
                times.computeIfAbsent(peer, _ -> new ArrayList<>()).add(now);
            }
        }
        assertThat(times).hasSize(count + Math.min(count, 8));
        assertThat(times.values()).allMatch(its -> its.size() == 3 && its.get(2) - its.get(1) > SECOND / 2);
        assertThat(schedule.add(IPV6, range(IPV6, 0, 1_000), now)).as("the room is free again").isTrue();
    }

    @Test
    void addressesTakeTurnsAndRepetitionsWait() {
        var schedule = new ResetSchedule(1_000);
        schedule.repeat(IPV4, range(IPV4, 900, 901), 0);
        schedule.add(IPV4, range(IPV4, 0, 500), SECOND);
        schedule.add(IPV6, range(IPV6, 0, 300), SECOND);
        var batches = new ArrayList<Batch>();
        for (int i = 0; i < 6; i++) {
            batches.add(schedule.next(SECOND).orElseThrow());
        }
        assertThat(batches).extracting(Batch::address).containsExactly(IPV4, IPV6, IPV4, IPV6, IPV4, IPV4);
        assertThat(batches.getLast().peers()).contains(SampleClients.peer(IPV4, 900));
        assertThat(schedule.next(SECOND)).isEmpty();
    }

    @Test
    void theQueueIsBoundedAndAStoppedAddressLeavesIt() {
        var schedule = new ResetSchedule(1_000);
        assertThat(schedule.add(IPV4, range(IPV4, 0, 1_001), 0)).isFalse();
        schedule.cancel(IPV4);
        assertThat(schedule.nanosUntilDue(0)).isEmpty();
        assertThat(schedule.add(IPV6, range(IPV6, 0, 1_000), 0)).isTrue();
    }
}
