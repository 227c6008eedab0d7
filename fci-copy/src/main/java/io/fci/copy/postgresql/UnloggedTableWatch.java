package io.fci.copy.postgresql;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyDriver;
import java.io.IOException;

/// Watches a primary's [UnloggedTables] on a thread of its own, so that the log knows of one before the next command.
final class UnloggedTableWatch {
    /// Limits the CPU time for a large directory that changes all the time.
    private static final int FILES_PER_MILLISECOND = 50;

    private final BackgroundJob<Void> job;
    private volatile boolean found;

    UnloggedTableWatch(PgLayout layout, Runnable wake) {
        var tables = new UnloggedTables(layout);
        job = new BackgroundJob<>(() -> {
            while (true) {
                if (hasChanged(tables)) {
                    found = !found;
                    wake.run();
                }
                Thread.sleep(Math.clamp(tables.filesRead() / FILES_PER_MILLISECOND, CopyDriver.IDLE_MILLIS,
                        PgQuestions.INTERVAL_MILLIS));
            }
        }, () -> {});
    }

    private boolean hasChanged(UnloggedTables tables) {
        try {
            return (tables.count() > 0) != found;
        } catch (IOException e) {
            // The last result stays. The health check reports unreadable files.
            return false;
        }
    }

    boolean found() {
        return found;
    }

    void cancel() throws InterruptedException {
        job.cancel();
    }
}
