package io.fci.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.time.ManualClock;
import io.fci.time.PausableClock;
import io.fci.transport.guard.FakeHands;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Peer;
import io.fci.transport.guard.Remaining;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which exits of a unit a suspension excuses.
class UnitTimersTest {
    private static final ResourceSpec WEB = new ResourceSpec(new ResourceName("web"), List.of(), ResourcePolicy.DEFAULT,
            new ResourceKind.SystemdUnit("web.service"));

    private record Systemd(long stopNanos) implements Surroundings {
        @Override
        public List<Peer> lastClients(InetAddress address) {
            return List.of();
        }

        @Override
        public Optional<Long> unitStopNanos(String unit) {
            return Optional.of(stopNanos);
        }
    }

    @ParameterizedTest
    @CsvSource({"14, 10000, -4000, true", "15, 10000, -4000, true", "14, 10000, 4000, true", "14, 10000, 6000, false",
            "14, 10000, -11000, false", "14, 300, 1000, false", "11, 10000, -4000, false"})
    void theTimeOfTheExpiryDecidesHoweverLateTheExitIs(int status, long suspendedMillis, long millisAfterThaw,
            boolean excused) {
        var clock = new ManualClock();
        var systemd = new Systemd(clock.monotonicNanos() + millisAfterThaw * 1_000_000);
        var agents = new Agents(new FakeHands(), new NodeName("n1"), systemd, new PausableClock(clock), _ -> true);
        var unit = agents.agent(new GroupClaim(1, "orders", 7),
                new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, List.of(WEB), ""), WEB, false,
                new Ending(_ -> {}));
        agents.suspensions().add(Duration.ofMillis(suspendedMillis));
        clock.advance(60_000);
        agents.suspensions().add(Duration.ofSeconds(20));

        assertThat(unit.ended(new Remaining.Main(5, true, status, 0))).isEqualTo("web.service ended");
        assertThat(unit.plannedExit().isPresent()).isEqualTo(excused);
    }
}
