package io.fci.copy.program;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/// Carries the data over if `appendonly` has changed since the server last ran. Redis loads only the kind of file that
/// its settings name, and then overwrites the other. So the server is restarted with the former setting, writes the
/// new kind of file, and only then counts as started. After a crash in between, the files lead to the same decision.
final class RedisConversion {
    private static final long RETRY_MILLIS = 10_000;

    private final RedisClient redis;
    private final boolean toAppendOnly;
    private final Path source;
    private OptionalLong requestedAt = OptionalLong.empty();

    private RedisConversion(RedisClient redis, boolean toAppendOnly, Path source) {
        this.redis = redis;
        this.toAppendOnly = toAppendOnly;
        this.source = source;
    }

    /// Empty if the server, which has just started, has loaded its newest data.
///
/// @param owned the data is this group's, so no other server has written since `recorded`
    static Optional<RedisConversion> needed(RedisClient redis, RedisSettings settings, RedisPositionFile recorded,
            boolean owned)
            throws IOException {
        var directory = Path.of(redis.setting("dir"));
        var dump = directory.resolve(redis.setting("dbfilename"));
        var base = directory.resolve(RedisSettings.appendFile(redis));
        var end = AppendOnlyEnd.of(base);
        var log = (end.sequence() == 0 ? base : end.file(base)).toFile();
        boolean dumpIsNewer = dump.toFile().lastModified() >= log.lastModified();
        if (settings.appendFile().isEmpty()) {
            // Even a newer dump may lack the position, or the writes that arrived while it was saved.
            return settings.snapshots() && recorded.describes(Optional.of(end)) && (owned || !dumpIsNewer)
                    ? Optional.of(new RedisConversion(redis, false, log.toPath()))
                    : Optional.empty();
        }
        boolean neverWritten = end.sequence() <= 1 && log.length() == 0 && !RedisFiles.hasKeys(redis.info());
        boolean outdated = !recorded.histories().isEmpty() && recorded.appended().isEmpty() && dumpIsNewer;
        // An empty file that the record describes stands for an empty database, unless it has been created again.
        boolean unknown = !recorded.describes(Optional.of(end))
                || log.lastModified() > directory.resolve(RedisPositionFile.NAME).toFile().lastModified();
        // Formats change, so only the server can judge a dump. It exits if it cannot load one.
        return ((neverWritten && unknown) || outdated) && !Files.notExists(dump)
                ? Optional.of(new RedisConversion(redis, true, dump))
                : Optional.empty();
    }

    /// Why the restarted server may have exited.
    String failure() {
        return "appendonly has changed, so Redis has to load " + source
                + "; if the server's log rejects that file, repair it or move it away";
    }

    DriverVerbs.RestartNeeded restart() {
        return new DriverVerbs.RestartNeeded(
                "appendonly has changed, so Redis first loads its " + (toAppendOnly ? "snapshot" : "append-only file"),
                List.of("--appendonly", toAppendOnly ? "no" : "yes"));
    }

    /// Returns once the restarted server has the user's setting, and its data in the file of that setting.
    ///
    /// @throws IOException until then
    void finish(Map<String, String> info, long now) throws IOException {
        boolean writing = Stream.of("aof_rewrite_in_progress", "aof_rewrite_scheduled", "rdb_bgsave_in_progress")
                .map(info::get).anyMatch("1"::equals);
        boolean failed = !"ok".equals(info.get(toAppendOnly ? "aof_last_bgrewrite_status" : "rdb_last_bgsave_status"));
        if (!writing && !failed && requestedAt.isPresent()) {
            redis.call("CONFIG", "SET", "appendonly", toAppendOnly ? "yes" : "no");
            return;
        }
        if (!writing && (requestedAt.isEmpty() || now - requestedAt.getAsLong() >= RETRY_MILLIS)) {
            // Redis itself repeats a first rewrite that has failed.
            redis.pipeline(toAppendOnly
                    ? List.of(List.of("CONFIG", "SET", "appendonly", "yes"))
                    : RedisFiles.withoutLink(redis, "BGSAVE"));
            requestedAt = OptionalLong.of(now);
        }
        throw new IOException("appendonly has changed, and Redis " + (failed ? "cannot write" : "is writing")
                + (toAppendOnly ? " its append-only file" : " a snapshot"));
    }
}
