package io.fci.consensus.ratis;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.guard.protocol.Profile;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Connections that met a cut stay dumb for ever here; see [Wires].
@Tag("thorough")
class ReconnectingTest extends LabFixture {
    private static final Duration WAN_TIMEOUT = Duration.ofSeconds(80);

    @Test
    @Timeout(240)
    void aFollowerThatWasCutOffIsFedAgainByTheSameLeader()
            throws CannotStart, ExecutionException, InterruptedException, TimeoutException {
        // The leader depends on one follower, so a pause longer than the election timeout would change the term.
        lab = Lab.wired(data, Profile.WAN);
        var follower = lab.follower();
        lab.wires().cut(follower);
        Lab.await("it hears nobody", WAN_TIMEOUT, () -> !lab.knowsALeader(follower));
        var leadership = lab.node(lab.leader()).leadership();
        lab.create("meanwhile");
        lab.wires().mend(follower);
        Lab.await("it has what was decided meanwhile", WAN_TIMEOUT,
                () -> lab.has(follower, "meanwhile"));
        assertThat(lab.node(follower).barrier().get(scaled(10), TimeUnit.SECONDS).groups()).hasSize(1);
        assertThat(lab.node(lab.leader()).leadership().term()).isEqualTo(leadership.term());
    }

    @Test
    void nodesThatWereAllCutOffFromEachOtherHaveALeaderAgain() throws CannotStart {
        lab = Lab.wired(data);
        Lab.NAMES.forEach(lab.wires()::cut);
        Lab.await("nobody leads, and all have tried to", () -> Lab.NAMES.stream().noneMatch(lab::knowsALeader)
                && lab.wires().allTriedInVain());
        Lab.stays("who has no leader has heard from none", 300, () -> Lab.NAMES.stream()
                .allMatch(name -> lab.node(name).leadership().heardMillisAgo() < 0));
        Lab.NAMES.forEach(lab.wires()::mend);
        lab.create("afterwards");
        Lab.await("all have it", () -> Lab.NAMES.stream()
                .allMatch(name -> lab.has(name, "afterwards")));
    }

    @Test
    @Timeout(240)
    void connectionsThatAreSlowToOpenAreNotReplacedForEver() throws CannotStart {
        lab = Lab.wired(data);
        lab.wires().delayNewConnections(Duration.ofSeconds(6));
        Lab.NAMES.forEach(lab.wires()::disconnect);
        Lab.await("nobody leads", () -> Lab.NAMES.stream().noneMatch(lab::knowsALeader));
        Lab.NAMES.forEach(lab.wires()::reconnect);
        Lab.await("all know a leader", WAN_TIMEOUT, () -> Lab.NAMES.stream().allMatch(lab::knowsALeader));
    }

    /// Signs of life that are answered over one connection must not hide that another one carries nothing.
    @Test
    void whicheverConnectionFallsSilentTheFollowerIsFed() throws CannotStart {
        lab = Lab.wired(data);
        var leader = lab.leader();
        var follower = lab.follower();
        int connections = lab.wires().connections(leader, follower);
        for (int i = 0; i < connections; i++) {
            lab.wires().silence(leader, follower, i);
            var name = "after-" + i;
            lab.create(name);
            lab.awaitGroup(follower, name);
        }
    }
}
