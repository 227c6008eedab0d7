package io.fci.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.StopReason;
import io.fci.core.wording.KillRemedies;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToDaemon;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExpiryKillsTest {
    private final ExpiryKills kills = new ExpiryKills();

    private void kill(GroupStopReason reason) {
        kills.received(new ToDaemon.GroupStopping(new Claim(7, "db", 9), reason, Optional.empty()));
    }

    @Test
    void everyReasonOfTheGuardHasARemedy() {
        assertThat(GroupStopReason.values())
                .allMatch(reason -> KillRemedies.of(StopReason.valueOf(reason.name()).message()).isPresent());
    }

    @Test
    void theTeardownNamesAKillThatTheLogCouldNotForesee() {
        kill(GroupStopReason.NOT_SUSPENDABLE);
        assertThat(kills.clauses(7)).isEmpty();
        kill(GroupStopReason.FREEZE_FAILED);
        assertThat(kills.clauses(7)).startsWith("; killed db because the group could not be frozen in time (remedy: ");
        assertThat(kills.clauses(8)).isEmpty();
    }

    @Test
    void aKillOfAnEarlierSuspensionIsForgotten() {
        kill(GroupStopReason.KILLED_BY_LAUNCHER);
        kills.received(new ToDaemon.Resumed(7, LeaseLossReason.NO_QUORUM, "why", 900, 1));
        assertThat(kills.clauses(7)).isEmpty();
    }
}
