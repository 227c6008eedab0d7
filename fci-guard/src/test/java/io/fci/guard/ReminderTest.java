package io.fci.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.LeaseHealth;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReminderTest {
    private static final long SECOND = 1_000_000_000L;

    private final Reminder reminder = new Reminder(0);

    /// @param unheard milliseconds of b, of c, ...
    private static LeaseHealth health(long... unheard) {
        var peers = new ArrayList<LeaseHealth.Peer>();
        for (long millis : unheard) {
            peers.add(new LeaseHealth.Peer(String.valueOf((char) ('b' + peers.size())), millis, 0, 0, 0, 0, 0, 0));
        }
        return new LeaseHealth(1, 0, 0, 0, 0, 0, 0, List.copyOf(peers));
    }

    @Test
    void nowAndThen() {
        assertThat(reminder.isDue(29 * SECOND, health(20, 20))).isFalse();
        assertThat(reminder.isDue(30 * SECOND, health(20, 20))).isTrue();
        assertThat(reminder.isDue(31 * SECOND, health(20, 20))).isFalse();
        assertThat(reminder.isDue(60 * SECOND, health(20, 20))).isTrue();
    }

    @Test
    void whenANodeThatWasCutOffAnswersAgain() {
        assertThat(reminder.isDue(SECOND, health(1_500, 20))).isFalse();
        assertThat(reminder.isDue(2 * SECOND, health(2_500, 2_000))).isFalse();
        assertThat(reminder.isDue(3 * SECOND, health(30, 3_000))).isTrue();
        assertThat(reminder.isDue(4 * SECOND, health(30, 4_000))).isFalse();
        assertThat(reminder.isDue(5 * SECOND, health(30, 40))).isTrue();
        assertThat(reminder.isDue(6 * SECOND, health(30, 40))).isFalse();
    }

    @Test
    void whoIsALittleLateWasNotCutOff() {
        assertThat(reminder.isDue(SECOND, health(900, 20))).isFalse();
        assertThat(reminder.isDue(2 * SECOND, health(20, 20))).isFalse();
    }
}
