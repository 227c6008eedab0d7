package io.fci.consensus.ratis;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.core.command.Outcome;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.guard.protocol.Profile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Connections that met a cut stay dumb for ever here; see [Wires].
@Tag("thorough")
class ReconnectingTest {
    private static final Duration WAN_TIMEOUT = Duration.ofSeconds(80);

    @TempDir
    Path data;

    private Lab lab;

    @AfterEach
    void stop() {
        lab.close();
        assertThat(lab.fatal).isEmpty();
    }

    @Test
    @Timeout(240)
    void aFollowerThatWasCutOffIsFedAgainByTheSameLeader() throws Exception {
        // The leader depends on one follower, so a pause longer than the election timeout would change the term.
        lab = Lab.wired(data, Profile.WAN);
        var follower = lab.follower();
        lab.wires().cut(follower);
        Lab.await("it hears nobody", WAN_TIMEOUT, () -> !hearsALeader(follower));
        var leadership = lab.node(lab.leader()).leadership();
        var created = Asking.untilAnswered(() -> lab.node(lab.leader()), Asking.create("meanwhile"));
        assertThat(created).isInstanceOf(Outcome.Accepted.class);
        lab.wires().mend(follower);
        Lab.await("it has what was decided meanwhile", WAN_TIMEOUT,
                () -> lab.node(follower).state().group(new GroupName("meanwhile")).isPresent());
        assertThat(lab.node(follower).barrier().get(scaled(10), TimeUnit.SECONDS).groups()).hasSize(1);
        assertThat(lab.node(lab.leader()).leadership().term()).isEqualTo(leadership.term());
    }

    @Test
    void nodesThatWereAllCutOffFromEachOtherHaveALeaderAgain() throws CannotStart {
        lab = Lab.wired(data);
        Lab.NAMES.forEach(lab.wires()::cut);
        Lab.await("nobody leads, and all have tried to", () -> Lab.NAMES.stream().noneMatch(this::hearsALeader)
                && lab.wires().allTriedInVain());
        Lab.stays("who has no leader has heard from none", 300, () -> Lab.NAMES.stream()
                .allMatch(name -> lab.node(name).leadership().heardMillisAgo() < 0));
        Lab.NAMES.forEach(lab.wires()::mend);
        assertThat(Asking.untilAnswered(() -> lab.node(lab.leader()), Asking.create("afterwards")))
                .isInstanceOf(Outcome.Accepted.class);
        Lab.await("all have it", () -> Lab.NAMES.stream()
                .allMatch(name -> lab.node(name).state().group(new GroupName("afterwards")).isPresent()));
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
            assertThat(Asking.untilAnswered(() -> lab.node(lab.leader()), Asking.create(name)))
                    .isInstanceOf(Outcome.Accepted.class);
            Lab.await("it has " + name, () -> lab.node(follower).state().group(new GroupName(name)).isPresent());
        }
    }

    private boolean hearsALeader(NodeName node) {
        return lab.node(node).leadership().leader().isPresent();
    }
}
