package io.fci.copy.postgresql;

import static io.fci.copy.testing.DiskStep.Operation.SYNC;

import io.fci.copy.testing.ServerTest;
import io.fci.copy.testing.TestCopy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The guard of a node without a daemon stops a primary that nobody has demoted.
@ServerTest
class PgHandoverTest {
    @RegisterExtension
    private final PgGroup group = new PgGroup();
    private final TestCopy n1 = group.addCopy();
    private final TestCopy n2 = group.addCopy();

    @Test
    void aSynchronousPrimaryWhoseShutdownHangsIsKilledWithoutALoss() throws Exception {
        group.start(n1, n2);
        try (var checkpoint = n1.hold(step -> step.is(SYNC, "main/pg_xact.*"))) {
            n1.stop();
            checkpoint.awaitHeld();
        }
        group.promote(n2);
        group.assertExactlyAcknowledgedRows(n2);
    }
}
