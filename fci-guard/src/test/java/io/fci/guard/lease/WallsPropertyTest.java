package io.fci.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Steering;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Scale;

class WallsPropertyTest {
    private static final long HUNDREDTH = 10_000_000;

    /// Half of the time in which everything has to end is left at the launcher's deadline, whatever a time service does.
    @Property
    void theLaunchersClockReachesTheDeadlineInTimeHoweverItIsSteered(
            @ForAll @LongRange(min = 1, max = 1L << 60) long now,
            @ForAll("profiles") Profile profile, @ForAll @DoubleRange(min = 0, max = 1) double part,
            @ForAll @Scale(4) @DoubleRange(min = -Steering.BOUND, max = Steering.BOUND) double rate) {
        long left = (long) (profile.leaseNanos() * part);
        long reading = LauncherDeadlines.of(now, left, profile.reactionNanos()).kill() * HUNDREDTH;
        double passed = (reading - now) / (1 + rate);
        assertThat(passed).isLessThanOrEqualTo(left + profile.reactionNanos() / 2.0);
        // Three renewals in a row have to be lost before it ends anything too early, with the fastest clock.
        if (part == 1) {
            assertThat(passed).isGreaterThan(3 * profile.renewNanos());
        }
    }

    @Property
    void theLauncherFreezesNoEarlierThanTheGuardAssumesAndEscalatesInTime(
            @ForAll @LongRange(min = 1, max = 1L << 60) long now, @ForAll("profiles") Profile profile,
            @ForAll @DoubleRange(min = 0, max = 1) double part,
            @ForAll @Scale(4) @DoubleRange(min = -Steering.BOUND, max = Steering.BOUND) double rate) {
        long left = (long) (profile.leaseNanos() * part);
        var times = LauncherDeadlines.of(now, left, profile.reactionNanos());
        assertThat(Math.max(0, (times.freeze() * HUNDREDTH - now) / (1 + rate)))
                .isGreaterThanOrEqualTo(LauncherDeadlines.minNanosUntilFreeze(left, profile.reactionNanos()));
        assertThat(times.freeze()).isLessThanOrEqualTo(times.kill()).isLessThan(times.escalate());
        assertThat((times.escalate() * HUNDREDTH - now) / (1 + rate))
                .isLessThanOrEqualTo(left + profile.reactionNanos() / 2.0);
        // The launcher's extension, and the tick by which it may notice its end late.
        assertThat(((times.escalate() + times.window() / 2 + 1) * HUNDREDTH - now) / (1 + rate))
                .isLessThan(left + profile.reactionNanos());
    }

    /// Nor does it end a living lease of a fast profile while the clock is right.
    @Property
    void anUnsteeredClockReachesTheDeadlineBehindTheLease(@ForAll @LongRange(min = 1, max = 1L << 60) long now) {
        for (var profile : new Profile[]{Profile.FAST, Profile.LAN, Profile.SAFE, Profile.WAN}) {
            long reading = LauncherDeadlines.of(now, profile.leaseNanos(), profile.reactionNanos()).kill() * HUNDREDTH;
            assertThat(reading - now).as(profile.name()).isGreaterThanOrEqualTo(profile.leaseNanos());
        }
    }

    /// The kernel's timers are steered like every clock that others have.
    @Property
    void theGateClosesBeforeTheLeaseEndsHoweverTheKernelsTimersAreSteered(@ForAll("profiles") Profile profile,
            @ForAll @DoubleRange(min = 0, max = 1) double part,
            @ForAll @Scale(4) @DoubleRange(min = -Steering.BOUND, max = Steering.BOUND) double rate) {
        long left = (long) (profile.leaseNanos() * part);
        long millis = Walls.gateMillis(left);
        assertThat(millis * 1_000_000 / (1 + rate)).isLessThanOrEqualTo(left);
        assertThat(millis == 0 || millis >= 10).as("%s ms is no tick of some kernels", millis).isTrue();
    }

    @Provide
    Arbitrary<Profile> profiles() {
        return Arbitraries.of(Profile.values());
    }
}
