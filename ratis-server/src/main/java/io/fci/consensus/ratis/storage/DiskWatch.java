package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.settings.RatisSettings;
import io.fci.consensus.ratis.support.Fatal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks often whether the disk of the log still does what a replica needs.
///
/// - *No room, no inode, read-only*: a replica that cannot write its term and vote elects nobody, and Ratis leaves an empty file in
///   their place, with which no replica ever starts again, not even when there is room. So it ends while there is some left.
/// - *Stalled*: the replica stays, because it continues by itself when the disk does. The [Listener] is told.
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
    private final Listener listener;
    private @Nullable CompletableFuture<Long> underWay;
    private int looks;
    /// The looks that the slow attempts of the present stall have taken; 0: there is no stall.
    private long stalledLooks;

    /// Must not block.
    public interface Listener {
        void stalled(String why);

        /// @param duration a lower bound
        void recovered(Duration duration);
    }

    /// @param attempt writes to the disk; completes with the number of bytes that this process may still write
    public DiskWatch(Path directory, Supplier<CompletableFuture<Long>> attempt, Fatal fatal, Listener listener) {
        this.directory = directory;
        this.attempt = attempt;
        this.fatal = fatal;
        this.listener = listener;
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
            judge(present);
            finishAttempt();
        } else if (looks == PATIENCE && stalledLooks == 0) {
            listener.stalled("the disk of the log is stalled: a write to " + directory + " has not completed for "
                    + PATIENCE * EVERY_MILLIS / 1_000.0 + " s");
        }
    }

    /// Only a prompt write ends a stall, so a disk that needs seconds for each write does not come and go.
    private void finishAttempt() {
        underWay = null;
        if (looks > PATIENCE) {
            stalledLooks += looks - 1;
            underWay = attempt.get();
        } else if (stalledLooks > 0) {
            listener.recovered(Duration.ofMillis(stalledLooks * EVERY_MILLIS));
            stalledLooks = 0;
        }
        looks = 0;
    }

    private void judge(CompletableFuture<Long> answer) {
        try {
            long left = answer.join();
            if (left < LEAST_BYTES) {
                fatal.because(Fatal.Kind.DISK_FULL, "the disk of the log is full: " + (left >> 20) + " MiB are left at "
                        + directory + ", and the replica stops below " + (LEAST_BYTES >> 20)
                        + " MiB; it starts again with " + RatisSettings.LEAST_FREE);
            }
        } catch (CompletionException e) {
            fatal.because(Fatal.Kind.DISK_FAILED, DiskProbe.objection(directory, e));
        }
    }
}
