package io.fci.transport.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Profile;
import java.time.Duration;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

class PulsePropertyTest {
    private static final long H = 50_000_000;
    private static final long LEASE = Profile.LAN.leaseNanos();

    @Property
    void fiveLooksWithoutAWordAreSilenceAndNothingLessIs(@ForAll long seed) {
        var random = new Random(seed);
        var pulse = new Pulse();
        long now = 0;
        long counted = 0;
        int unheard = 0;
        pulse.heard(now);
        for (int i = 0; i < 200; i++) {
            // Also a daemon that stands still for long: it finds out only by looking again.
            long step = random.nextInt(30) == 0 ? random.nextLong(100 * H) : H;
            now += step;
            counted += Math.min(step, LEASE);
            if (random.nextInt(4) == 0) {
                pulse.heard(now);
                counted = 0;
                unheard = 0;
            }
            var quiet = pulse.look(now, Profile.LAN);
            assertThat(quiet).isEqualTo(unheard < 5 ? Duration.ZERO : Duration.ofNanos(Math.max(1, counted)));
            unheard++;
        }
    }

    @Example
    void aPauseOfTheWholeMachineIsNotTheGuardsSilence() {
        var pulse = new Pulse();
        pulse.heard(0);
        var quiet = Duration.ZERO;
        for (int i = 0; i < 6; i++) {
            quiet = pulse.look(400 * H + i * H, Profile.LAN);
        }
        assertThat(quiet).isEqualTo(Duration.ofNanos(LEASE + 5 * H));
    }

    @Example
    void whoWasNeverHeardIsNotQuiet() {
        var pulse = new Pulse();
        for (int i = 0; i < 20; i++) {
            assertThat(pulse.look(i * H, Profile.LAN)).isEqualTo(Duration.ZERO);
        }
    }

    @Example
    void sparseHeartbeatsStillRevealASilentGuardBeforeItsNodeCanBeDeclaredLost() {
        long interval = Profile.VM.heartbeatNanos();
        var pulse = new Pulse();
        pulse.heard(0);
        assertThat(pulse.look(interval, Profile.VM)).isZero();
        assertThat(pulse.look(2 * interval, Profile.VM)).isZero();
        assertThat(pulse.look(3 * interval, Profile.VM)).isPositive();
        assertThat(3 * interval).isLessThan(Profile.VM.acceptorWaitNanos());
    }
}
