package io.fci.copy.postgresql;

import static io.fci.copy.testing.DiskStep.Operation.SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.copy.testing.ServerTest;
import io.fci.copy.testing.TestCopy;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.FinalPosition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// What the copies of an asynchronous database report for a planned change of the primary.
@ServerTest
class PgSwitchoverTest {
    @RegisterExtension
    private final PgGroup group = new PgGroup(true);
    private final TestCopy n1 = group.addCopy();
    private final TestCopy n2 = group.addCopy();

    @Test
    void onlyAStreamingStandbyReachesTheFinalPosition() throws Exception {
        var n3 = group.addCopy();
        group.start(n1);
        group.attach(n2.start());
        group.attach(n3.start());
        n3.seal();
        group.commit();
        var end = demote();
        assertThat(end.isKnown()).isTrue();
        assertThat(end.isReachedBy(n1.seal().offer().orElseThrow())).isTrue();
        assertThat(end.isReachedBy(n2.seal().offer().orElseThrow())).isTrue();
        assertThat(end.isReachedBy(n3.seal().offer().orElseThrow())).isFalse();
    }

    @Test
    void aStandbyThatStreamsFromAPrimaryWithoutNewSessionsIsNotBehind() throws Exception {
        group.start(n1);
        group.attach(n2.start());
        group.sql(n1, "update pg_database set datname = 'other' where datname = 'postgres'");
        var unanswered = n2.await("gets no answer", status -> status.details().note().contains("cannot reach"));
        assertThat(unanswered.details().catchingUp()).isFalse();
    }

    @Test
    void aKilledShutdownHasNoKnownFinalPosition() throws Exception {
        group.start(n1);
        try (var checkpoint = n1.hold(step -> step.is(SYNC, "main/pg_xact.*"))) {
            assertThat(demote()).isEqualTo(FinalPosition.unknown(group.term(), FinalPosition.Persistence.ALWAYS));
            checkpoint.awaitHeld();
        }
    }

    @Test
    void aStandbyIsCatchingUpWhileItDoesNotStream() throws Exception {
        group.start(n1);
        group.attach(n2.start());
        n2.await("streams", status -> !status.details().catchingUp());
        n1.crash();
        n2.await("has lost its primary", status -> status.details().catchingUp());
    }

    /// The first report of the new run must have the position, because the log then chooses the successor.
    private FinalPosition demote() throws Exception {
        var run = n1.status().run();
        n1.order(new CopyGoal.Seal());
        return n1.await("is demoted", status -> !status.run().equals(run)).details().end().orElseThrow();
    }
}
