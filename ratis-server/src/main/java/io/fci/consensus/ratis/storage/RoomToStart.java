package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.settings.RatisSettings;
import io.fci.time.Clock;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.util.SizeInBytes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A daemon whose log has a disk that is full, or stands still, waits for it, in one sentence, before it touches anything. One that gave
/// up at once would be started over and over, and each of these starts fills a log of its own.
public final class RoomToStart {
    static final long LEAST_BYTES = SizeInBytes.valueOf(RatisSettings.LEAST_FREE).getSize();

    private static final Logger LOG = LoggerFactory.getLogger(RoomToStart.class);
    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final int EVERY_MILLIS = 500;
    private static final int STILL_SECONDS = 3;

    private RoomToStart() {}

    /// Returns when there is room, and also when the directory is not there yet or not this user's: what is wrong with that is found
    /// later.
    public static void await(Path data, Clock clock) throws CannotStart {
        long end = clock.monotonicNanos() + LONGEST.toNanos();
        boolean said = false;
        try {
            while (true) {
                var lacking = lacking(data);
                if (lacking.isEmpty()) {
                    return;
                }
                if (clock.monotonicNanos() >= end) {
                    throw new CannotStart(lacking.get());
                }
                if (!said) {
                    LOG.warn("Waiting for the Raft log disk: reason={}", lacking.get());
                    said = true;
                }
                TimeUnit.MILLISECONDS.sleep(EVERY_MILLIS);
            }
        } catch (InterruptedException e) {
            throw new CannotStart("this node was stopped while it waited for its disk", e);
        }
    }

    private static Optional<String> lacking(Path data) throws InterruptedException {
        try {
            return lacking(data, answered(data, new DiskProbe(data).attempt()));
        } catch (ExecutionException e) {
            if (e.getCause() instanceof NoSuchFileException || e.getCause() instanceof AccessDeniedException) {
                return Optional.empty();
            }
            return Optional.of(DiskProbe.objection(data, new CompletionException(e.getCause())));
        }
    }

    /// For as long as it takes: a process that waits for a disk in the kernel cannot even end.
    private static long answered(Path data, CompletableFuture<Long> attempt)
            throws InterruptedException, ExecutionException {
        try {
            return attempt.get(STILL_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            LOG.warn("Waiting for a stalled write to the Raft log disk: directory={} stalled_s={}", data,
                    STILL_SECONDS);
            long usable = attempt.get();
            LOG.info("The Raft log disk responds again");
            return usable;
        }
    }

    /// @param usable bytes that this process may still write there
    static Optional<String> lacking(Path data, long usable) {
        return usable >= LEAST_BYTES
                ? Optional.empty()
                : Optional.of("the disk of the log is full: " + (usable >> 20) + " MiB are left at " + data
                        + ", and a start needs " + (LEAST_BYTES >> 20) + " MiB");
    }
}
