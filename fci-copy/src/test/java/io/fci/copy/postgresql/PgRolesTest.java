package io.fci.copy.postgresql;

import static io.fci.copy.postgresql.PgGroup.layout;
import static io.fci.copy.testing.DiskStep.Operation.RENAME;
import static io.fci.copy.testing.DiskStep.Operation.SYNC;
import static io.fci.core.state.CopyReport.Phase.CLONING;
import static io.fci.core.state.CopyReport.Phase.REWINDING;
import static io.fci.core.state.CopyReport.Phase.STANDBY;
import static io.fci.core.state.CopyReport.Phase.STARTING;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.driver.AcknowledgedFile;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyReport.Volume;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;

/// When a copy leads, whom it follows, and from whom it is rebuilt.
class PgRolesTest extends PgFixture {
    @Test
    void anOrderForOtherDataOrAnotherRunPromotesNothing() throws Exception {
        group.createDatabase(n1);
        var status = n1.start().adopt();
        var set = new CopyGoal.WaitSet(1, List.of(), false, false);
        n1.order(new CopyGoal.Lead(status.run(), "cother", 1, 2, List.of(), set, false));
        assertThat(n1.settle().phase()).isEqualTo(STANDBY);
        n1.order(new CopyGoal.Lead("cother", status.dataId(), 1, 2, List.of(), set, false));
        assertThat(n1.settle().phase()).isEqualTo(STANDBY);
        assertThat(group.sql(n1, "select pg_is_in_recovery()")).isEqualTo("t");
    }

    @Test
    void aStalledVolumeIsReportedUntilItReturns() throws Exception {
        group.start(n1);
        try (var _ = n1.stallVolume()) {
            n1.await("is stalled", status -> status.details().volume() == Volume.STALLED);
        }
        n1.await("has recovered", status -> status.details().volume() == Volume.WORKS && status.trouble().isEmpty());
        group.commit();
    }

    @Test
    void aDiskFromAnotherNodeHasNoId() throws Exception {
        group.createDatabase(n1);
        n1.start().adopt();
        n1.stop();
        n2.restore(n1.snapshot());
        assertThat(n2.start().seal().dataId()).isEmpty();
    }

    @Test
    void aCopyWhoseIdVanishesStops() throws Exception {
        group.createDatabase(n1);
        n1.start().adopt();
        Files.delete(layout(n1).data().resolve(PgData.ID_FILE));
        assertThat(n1.awaitExit()).contains(PgData.ID_FILE);
    }

    @Test
    void aRestartedPrimaryIsAStandbyDespiteItsOldOrder() throws Exception {
        group.start(n1);
        n1.crash();
        Files.delete(layout(n1).data().resolve("standby.signal"));
        n1.start().order(group.lead(List.of()));
        n1.await("has started", status -> status.phase() != STARTING);
        assertThat(n1.settle().phase()).isEqualTo(STANDBY);
        assertThat(group.sql(n1, "select pg_is_in_recovery()")).isEqualTo("t");
        group.assertExactlyAcknowledgedRows(n1);
    }

    @Test
    void aPrimaryDoesNotContinueInAnotherEpoch() throws Exception {
        group.start(n1);
        var run = n1.status().run();
        group.skipTerm();
        long version = group.orderSet();
        var next = n1.await("reacts", status -> status.offer().isPresent()
                || status.primary().filter(primary -> primary.version() == version).isPresent());
        assertThat(next.phase()).isEqualTo(STANDBY);
        assertThat(next.run()).isNotEqualTo(run);
    }

    @Test
    void aSealedStandbyAcknowledgesNothingEvenAfterARestart() throws Exception {
        group.start(n1, n2);
        var upstream = "primary_conninfo = " + PgConfig.quoted(group.sql(n2, "show primary_conninfo")) + "\n";
        n2.seal();
        var commit = group.beginWaitingCommit();
        n2.crash();
        Files.writeString(layout(n2).data().resolve("postgresql.auto.conf"), upstream, StandardOpenOption.APPEND);
        Files.writeString(layout(n2).config(), upstream, StandardOpenOption.APPEND);
        n2.start().order(new CopyGoal.Seal());
        n2.await("has started", status -> status.offer().isPresent() || commit.isDone());
        n2.settle();
        assertThat(commit.isDone()).as("the commit has returned").isFalse();
    }

    @Test
    void aStandbyDoesNotAttachToThePrimaryOfAnotherEpoch() throws Exception {
        group.start(n1, n2);
        n2.seal();
        var commit = group.beginWaitingCommit();
        n2.order(inNextEpoch(group.follow()));
        n2.await("gives a reason", status -> status.details().note().contains("this epoch") || commit.isDone());
        assertThat(commit.isDone()).as("the commit has returned").isFalse();
    }

    @Test
    void aDeposedPrimaryIsNoSourceOfARewindOrAClone() throws Exception {
        group.start(n1, n2);
        group.failOverAndDiverge(n2);
        // With this record, the copy would not even begin to follow that primary.
        Files.deleteIfExists(PgGroup.layout(n1).home().resolve(AcknowledgedFile.NAME));
        var id = n1.start().seal().dataId();
        var rows = group.rows(n1);
        for (var discarded : List.of("", id)) {
            n1.orderDiscarding(discarded, inNextEpoch(group.follow()));
            var refusal = n1.await("gives a reason",
                    status -> status.details().note().contains("this epoch") || !status.dataId().equals(id));
            assertThat(refusal.phase()).isEqualTo(discarded.isEmpty() ? REWINDING : CLONING);
            assertThat(n1.seal().dataId()).isEqualTo(id);
            assertThat(group.rows(n1)).isEqualTo(rows);
        }
    }

    @Test
    void aCloneSaysWhyTheLastOneCouldNotBeInstalled() throws Exception {
        group.start(n1);
        group.createDatabase(n2);
        var aside = n2.disk.resolve("main.before-fci");
        try (var next = n2.hold(step -> {
            if (step.is(RENAME, "main.before-fci")) {
                aside.resolve("obstacle").toFile().mkdirs();
            }
            return Files.exists(aside) && step.program().equals("pg_basebackup");
        })) {
            n2.start().order(group.follow());
            next.awaitHeld();
            var details = n2.settle().details();
            assertThat(details.facts().remarks()).contains("an earlier attempt failed: ", aside.toString());
            // With a note, the primary would take this for a copy that cannot reach it.
            assertThat(details.note()).isEmpty();
        }
        group.awaitCaughtUp(n2);
    }

    @Test
    void aCloneEndsWithTheEpochOfItsSourceAndLeavesTheOldData() throws Exception {
        group.start(n1, n2);
        var id = n2.dataId();
        try (var clone = n2.hold(step -> step.program().equals("pg_basebackup") && step.path().contains("/base/"))) {
            n2.orderDiscarding(id, group.follow());
            clone.awaitHeld();
            n2.orderDiscarding(id, new CopyGoal.Seal());
            n2.await("offers its old data", status -> status.offer().isPresent());
            group.awaitTrue(n1, "not exists (select from pg_stat_replication)");
        }
        assertThat(n2.settle().dataId()).isEqualTo(id);
        group.assertExactlyAcknowledgedRows(n2);
    }

    @Test
    void aPrimaryThatIsAboutToMoveDisconnectsACloneAndKeepsItsMembers() throws Exception {
        var n3 = group.addCopy();
        group.start(n1, n2);
        var member = "select pid from pg_stat_replication where application_name = '" + n2.dataId() + "'";
        var sender = group.sql(n1, member);
        try (var clone = n3.hold(step -> step.program().equals("pg_basebackup") && step.path().contains("/base/"))) {
            n3.start().order(group.follow());
            clone.awaitHeld();
            var lead = group.lead(List.of(n2.dataId()));
            n1.order(new CopyGoal.Lead(lead.run(), lead.dataId(), lead.epoch(), lead.term(), lead.standbys(),
                    lead.set(), true));
            group.awaitTrue(n1, "not exists (select from pg_stat_replication where application_name = 'fci')");
            assertThat(group.sql(n1, member)).isEqualTo(sender);
        }
    }

    @Test
    void aCopyHasNoIdFromTheFirstWriteOfARewindUntilItIsConsistent() throws Exception {
        group.start(n1, n2);
        group.failOverAndDiverge(n2);
        try (var rewind = n1.hold(step -> step.program().equals("pg_rewind"))) {
            n1.start().order(group.follow());
            rewind.awaitHeld();
            assertThat(n1.settle().dataId()).isEmpty();
            n1.crash();
        }
        assertThat(n1.start().seal().dataId()).isEmpty();
        // The server has renamed backup_label, and has replayed nothing yet.
        var label = layout(n1).data().resolve("backup_label");
        try (var recovery = n1.hold(step -> step.is(SYNC, "main/backup_label.old") && Files.notExists(label))) {
            n1.order(group.follow());
            recovery.awaitHeld();
            assertThat(n1.settle().dataId()).isEmpty();
            n1.crash();
        }
        assertThat(n1.start().seal().dataId()).isEmpty();
    }

    private static CopyGoal.Follow inNextEpoch(CopyGoal.Follow primary) {
        return new CopyGoal.Follow(primary.host(), primary.port(), primary.epoch() + 1, primary.term(), primary.fork());
    }
}
