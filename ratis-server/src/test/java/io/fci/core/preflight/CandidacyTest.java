package io.fci.core.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.FakeJournal;
import io.fci.core.Beginning;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.HealthCheck;
import io.fci.core.state.Need;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CandidacyTest {
    private static final NodeName N1 = new NodeName("n1");
    private static final Need PATH = new Need(Need.Kind.DEVICE, "/dev/sdb1");
    private static final Need LABEL = new Need(Need.Kind.DEVICE, "LABEL=orders");

    private final FakeJournal journal = new FakeJournal(N1, Beginning.STATE);
    private final Candidacy candidacy = new Candidacy(N1);

    private void decide(Command command) {
        assertThat(journal.decide(Proposal.of(command))).isNotInstanceOf(Outcome.Refused.class);
    }

    private static ResourceSpec disk(String name, Need device) {
        return new ResourceSpec(new ResourceName(name), List.of(), ResourcePolicy.DEFAULT,
                new FileSystem(device.name(), "/srv/" + name, "ext4", "", true, true));
    }

    @BeforeEach
    void up() {
        decide(new Command.ClusterInit("c",
                List.of(new Command.ClusterInit.Member(N1, new Node.Addresses("n1:1", "n1:2",
                        "n1:3"), true))));
        decide(new Command.GuardUp(N1, "guard", 0, "lan", List.of(), List.of("10.77.0.0/24")));
    }

    @Test
    void whatIsLackedIsLookedForMoreOftenUnlessThatIsCostly() {
        decide(new Command.CreateGroup(new GroupName("orders"), new GroupSpec(List.of(), List.of(),
                GroupSpec.FailoverPolicy.DEFAULT, List.of(disk("a", PATH), disk("b", LABEL)), ""), Sorted.empty(),
                Group.Desired.ONLINE));
        assertThat(candidacy.questions(journal.state(), 0)).containsExactlyInAnyOrder(PATH, LABEL);
        candidacy.answered(PATH, Optional.of("has no device /dev/sdb1"));
        candidacy.answered(LABEL, Optional.of("has no device LABEL=orders"));
        assertThat(candidacy.questions(journal.state(), 1_000)).containsExactly(PATH);
        assertThat(candidacy.questions(journal.state(), 10_000)).containsExactlyInAnyOrder(PATH, LABEL);
    }

    private GroupName listener(String name, Group.Desired desired) {
        var web = new ResourceSpec(new ResourceName("web"), List.of(), ResourcePolicy.DEFAULT,
                new ResourceKind.SystemdUnit(name + ".service"), List.of(new HealthCheck(
                        new HealthCheck.Tcp(new HealthCheck.Port(80, Optional.empty())), 1_000, 1_000, 1, 0)));
        decide(new Command.CreateGroup(new GroupName(name), new GroupSpec(List.of(), List.of(),
                GroupSpec.FailoverPolicy.DEFAULT, List.of(web), ""), Sorted.empty(), desired));
        return new GroupName(name);
    }

    @Test
    void aGroupTakesItsPortFromOthersAndNeverFromItself() {
        var port = new Need(Need.Kind.PORT, "127.0.0.1:80");
        var running = listener("running", Group.Desired.ONLINE);
        assertThat(candidacy.questions(journal.state(), 0)).noneMatch(Need::isOccupied);
        var waiting = listener("waiting", Group.Desired.OFFLINE);
        assertThat(candidacy.questions(journal.state(), 1)).contains(port);
        candidacy.answered(port, Optional.of("has port 80 taken by another program"));
        assertThat(candidacy.news(journal.state())).extracting(Command.ReportLacks::group).containsExactly(waiting);

        var owner = journal.state().group(running).flatMap(Group::owner).orElseThrow();
        decide(new Command.TakeOffline(running, OptionalLong.empty()));
        decide(new Command.Released(N1, owner.incarnation(), running, owner.epoch(), List.of()));
        assertThat(candidacy.news(journal.state())).extracting(Command.ReportLacks::group).doesNotContain(running);
        assertThat(candidacy.questions(journal.state(), 2)).contains(port);
    }
}
