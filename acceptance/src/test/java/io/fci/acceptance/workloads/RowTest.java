package io.fci.acceptance.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.acceptance.workloads.Clients.Writes;
import io.fci.acceptance.workloads.Row.Kills;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RowTest {
    private static final Kills NONE = new Kills(0, 0);
    private static final Kills OWNER = new Kills(1, 0);
    private static final Kills STANDBY = new Kills(0, 1);

    @Test
    void aPauseOfUpTo20SecondsMayKillNothing() {
        assertThat(afterKills(Service.JVM, Event.PAUSE_20_STORAGE, NONE)).isEmpty();
        assertThat(afterKills(Service.JVM, Event.PAUSE_20_STORAGE, OWNER)).hasSize(1);
        assertThat(afterKills(Service.POSTGRES, Event.PAUSE_2, STANDBY)).hasSize(1);
    }

    @Test
    void aLongerPauseMayKillOnlyAnOwnerThatIsNotRedis() {
        assertThat(afterKills(Service.POSTGRES, Event.PAUSE_40, OWNER)).isEmpty();
        assertThat(afterKills(Service.POSTGRES, Event.PAUSE_40, STANDBY)).hasSize(1);
        assertThat(afterKills(Service.REDIS, Event.PAUSE_40, OWNER)).hasSize(1);
    }

    @Test
    void aLostOwnerMayBeKilled() {
        assertThat(afterKills(Service.REDIS, Event.PARTITION, OWNER)).isEmpty();
    }

    @Test
    void onlyRedisMayLoseWrites() {
        assertThat(afterCrash(Service.REDIS, 1, List.of(), List.of())).isEmpty();
        assertThat(afterCrash(Service.POSTGRES, 1, List.of(), List.of())).hasSize(1);
    }

    @Test
    void aSelfFenceOrAnOverlapAlwaysFails() {
        assertThat(afterCrash(Service.REDIS, 0, List.of("n2"), List.of())).hasSize(1);
        assertThat(afterCrash(Service.REDIS, 0, List.of(), List.of("two primaries"))).hasSize(1);
    }

    private static List<String> afterKills(Service service, Event event, Kills kills) {
        return new Row(service, event, Duration.ZERO, kills, List.of(), Optional.of(new Writes(10, 0)), List.of(),
                Optional.empty()).violations();
    }

    private static List<String> afterCrash(Service service, long lost, List<String> fenced, List<String> overlaps) {
        return new Row(service, Event.CRASH, Duration.ZERO, NONE, fenced, Optional.of(new Writes(10, lost)), overlaps,
                Optional.empty()).violations();
    }
}
