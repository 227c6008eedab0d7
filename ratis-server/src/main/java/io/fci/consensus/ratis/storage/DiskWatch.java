package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.settings.RatisSettings;
import io.fci.consensus.ratis.support.Fatal;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Looks often whether the disk of the log still does what a replica needs, and ends the replica when it does not.
///
/// - *No room, no inode, read-only*: a replica that cannot write its term and vote elects nobody, and Ratis leaves an empty file in
///   their place, with which no replica ever starts again, not even when there is room. So it ends while there is some left.
/// - *Standing still*: a leader whose disk hangs goes on telling the others that it leads, and commits nothing.
///
/// Called by one thread, which never waits for the disk.
public final class DiskWatch implements Runnable {
    /// Far below what a start needs, so that a replica that ended does not come and go.
    static final long LEAST_BYTES = 16L << 20;

    public static final int EVERY_MILLIS = 250;

    /// Looks between two attempts: each writes through to the disk.
    private static final int REST = 4;
    /// Looks that an attempt may take, and not time: whoever stood still together with the disk's answer suspects nobody.
    static final int PATIENCE = 10;

    private final Path directory;
    private final Supplier<CompletableFuture<Long>> attempt;
    private final Fatal fatal;
    private @Nullable CompletableFuture<Long> underWay;
    private int looks;

    /// @param attempt writes to the disk; completes with the number of bytes that this process may still write
    public DiskWatch(Path directory, Supplier<CompletableFuture<Long>> attempt, Fatal fatal) {
        this.directory = directory;
        this.attempt = attempt;
        this.fatal = fatal;
    }

    @Override
    public void run() {
        looks++;
        var present = underWay;
        if (present == null) {
            if (looks >= REST) {
                looks = 0;
                underWay = attempt.get();
            }
        } else if (present.isDone()) {
            looks = 0;
            underWay = null;
            judge(present);
        } else if (looks >= PATIENCE) {
            fatal.because("the disk of the log is stalled: a write to " + directory + " has not completed for "
                    + PATIENCE * EVERY_MILLIS / 1_000.0 + " s; this node rejoins when it does");
        }
    }

    private void judge(CompletableFuture<Long> answer) {
        try {
            long left = answer.join();
            if (left < LEAST_BYTES) {
                fatal.because("the disk of the log is full: " + (left >> 20) + " MiB are left at " + directory
                        + ", and the replica stops below " + (LEAST_BYTES >> 20) + " MiB; it starts again with "
                        + RatisSettings.LEAST_FREE);
            }
        } catch (CompletionException e) {
            fatal.because(DiskProbe.objection(directory, e));
        }
    }
}
