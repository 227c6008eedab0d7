package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyFailure;
import io.fci.core.replication.CopyGoal;
import java.io.IOException;

/// One stage in the life of a copy.
interface PgStage {
    /// As [CopyDriver#step]; a stage ends by calling [PgDriver#enter].
    long step(CopyGoal goal, long now) throws IOException, InterruptedException, CopyFailure;

    /// Ends its jobs.
    default void leave() throws InterruptedException {}
}
