package io.fci.copy.program;

import java.util.Map;
import java.util.Optional;

/// Decides from Redis's `INFO` what a clone still needs before its data is on disk. Times are in milliseconds.
///
/// A clone may take any time, so only silence and the lack of progress are limited. Neither ever counts as success.
final class RedisCloneProgress {
    /// Redis serves no client while it frees its old keys, which takes minutes for a large database.
    static final long MAX_SILENCE_MILLIS = 600_000;
    static final long STALL_MILLIS = 60_000;
    /// As long as Redis itself waits after a failed snapshot.
    static final long MIN_RETRY_MILLIS = 5_000;
    static final long MAX_RETRY_MILLIS = 60_000;

    enum Step {
        WAIT,
        /// A diskless load leaves the old dump in place, and a restart would load it.
        DELETE_OLD_DUMP,
        /// In the background: `SAVE` would stop the stream, and the primary would drop a large copy meanwhile.
        SAVE,
        /// Redis retries by itself, but after three failures it waits for up to an hour.
        REWRITE_AOF,
        WRITE_ID
    }

    private final boolean needsDump;
    private boolean hasOldDump;
    private long answeredAt;
    private String progress = "";
    private long progressAt;
    private boolean saveRequested;
    private long retryAt;
    private long retryMillis = MIN_RETRY_MILLIS;
    private volatile Optional<String> problem = Optional.empty();

    /// @param diskless whether Redis may load the primary's data without writing any file
    /// @param takesSnapshots whether the setting `save` has an entry
    RedisCloneProgress(boolean diskless, boolean takesSnapshots) {
        this.hasOldDump = diskless;
        this.needsDump = diskless && takesSnapshots;
    }

    /// @param dumpExists proves a save, unlike `rdb_last_bgsave_status`, which stays `ok` if Redis kills the child
    Step next(Map<String, String> info, boolean dumpExists, long now) {
        answeredAt = now;
        boolean rewrites = "1".equals(info.get("aof_rewrite_in_progress"));
        boolean writes = rewrites || "1".equals(info.get("rdb_bgsave_in_progress"));
        watchProgress(writes ? "keys " + info.get("current_save_keys_processed") : "", rewrites, now);
        if (writes || !"up".equals(info.get("master_link_status"))) {
            return Step.WAIT;
        }
        // The link is up before Redis has rewritten its append-only file with the primary's data.
        if ("1".equals(info.get("aof_rewrite_scheduled"))) {
            if (!"err".equals(info.get("aof_last_bgrewrite_status"))) {
                return Step.WAIT;
            }
            problem = Optional.of("Redis cannot write its append-only file; see the server's log");
            return attempt(Step.REWRITE_AOF, now);
        }
        if (hasOldDump && dumpExists) {
            return Step.DELETE_OLD_DUMP;
        }
        hasOldDump = false;
        if (!needsDump || dumpExists) {
            return Step.WRITE_ID;
        }
        if (saveRequested) {
            problem = Optional.of("Redis cannot write its dump; see the server's log");
        }
        var step = attempt(Step.SAVE, now);
        saveRequested |= step == Step.SAVE;
        return step;
    }

    private void watchProgress(String current, boolean rewrites, long now) {
        if (current.isEmpty() || !current.equals(progress)) {
            if (now - progressAt >= STALL_MILLIS) {
                problem = Optional.empty();
            }
            progress = current;
            progressAt = now;
        } else if (now - progressAt >= STALL_MILLIS) {
            problem = Optional.of("Redis has made no progress with its " + (rewrites ? "append-only file" : "dump")
                    + " for " + STALL_MILLIS / 1_000 + " s; check its disk");
        }
    }

    /// Each attempt forks the server and may write all its data.
    private Step attempt(Step step, long now) {
        if (now < retryAt) {
            return Step.WAIT;
        }
        retryAt = now + retryMillis;
        retryMillis = Math.min(2 * retryMillis, MAX_RETRY_MILLIS);
        return step;
    }

    void failed(String reason) {
        problem = Optional.of(reason);
    }

    boolean isSilentForTooLong(long now) {
        return now - answeredAt >= MAX_SILENCE_MILLIS;
    }

    /// Why the clone cannot finish, although it keeps trying. May be called by any thread.
    Optional<String> problem() {
        return problem;
    }
}
