package io.fci.copy.program;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Keeps the data that a clone replaces, and gets the clone's own data onto the disk.
final class RedisFiles {
    private static final Duration SAVE_TIMEOUT = Duration.ofHours(1);
    private static final long POLL_MILLIS = 50;
    /// A longer round was a pause of the whole copy, which must not use up a timeout.
    private static final long MAX_ROUND_MILLIS = RedisClient.TIMEOUT.toMillis() + POLL_MILLIS;
    private static final String SERVE_STALE = "replica-serve-stale-data";
    /// The group is the pid of the process that writes the file.
    private static final Pattern TEMPORARY = Pattern
            .compile("temp-(?:[0-9]+\\.|rewriteaof-(?:bg-)?)?([0-9]{1,7})\\.(?:rdb|aof)");

    private final RedisClient redis;
    private final Path dump;

    RedisFiles(RedisClient redis) throws IOException {
        this.redis = redis;
        this.dump = Path.of(redis.setting("dir"), redis.setting("dbfilename"));
    }

    /// Also a dump that the server has not loaded, as with `appendonly`: `SAVE` and the synchronisation replace it.
    void setDataAside() throws IOException {
        var info = redis.info();
        boolean hasKeys = hasKeys(info);
        if (!hasKeys || !"0".equals(info.get("aof_enabled"))) {
            setUnloadedDumpAside();
        }
        if (new RedisUnloadedFiles(redis).areAtRisk()) {
            keepLoadedFiles();
        }
        if (hasKeys) {
            redis.slowPipeline(SAVE_TIMEOUT, withoutLink(redis, "SAVE"));
            DurableFile.sync(Files.createLink(freeNameBeside(dump), dump).getParent());
        }
    }

    /// A pipeline for a command that a replica without a link may be configured to refuse.
    static List<List<String>> withoutLink(RedisClient redis, String command) throws IOException {
        return List.of(List.of("CONFIG", "SET", SERVE_STALE, "yes"), List.of(command),
                List.of("CONFIG", "SET", SERVE_STALE, redis.setting(SERVE_STALE)));
    }

    /// With `appendonly`, Redis ignores its dump, and overwrites it with the next snapshot.
    ///
    /// @return its new name
    Optional<Path> setUnloadedDumpAside() throws IOException {
        if (Files.notExists(dump)) {
            return Optional.empty();
        }
        var aside = Files.move(dump, freeNameBeside(dump));
        DurableFile.sync(aside.getParent());
        return Optional.of(aside);
    }

    /// Functions count as keys: they are saved, replicated and flushed with them.
    static boolean hasKeys(Map<String, String> info) {
        return info.keySet().stream().anyMatch(name -> name.matches("db[0-9]+"))
                || !info.getOrDefault("number_of_libraries", "0").equals("0");
    }

    /// Links the files that the server has loaded. A full synchronisation replaces them, and never writes into them.
    void keepLoadedFiles() throws IOException {
        var directory = redis.setting("appenddirname");
        var loaded = redis.setting("appendonly").equals("no")
                ? dump
                : dump.resolveSibling(directory.isEmpty() ? redis.setting("appendfilename") : directory);
        if (!Files.notExists(loaded) && !isKept(loaded)) {
            link(loaded);
        }
        new RedisUnloadedFiles(redis).unlinkThoseAtRisk();
    }

    private static void link(Path loaded) throws IOException {
        var aside = freeNameBeside(loaded);
        if (Files.isDirectory(loaded)) {
            Files.createDirectory(aside);
            try (var files = Files.newDirectoryStream(loaded, Files::isRegularFile)) {
                for (var file : files) {
                    Files.createLink(aside.resolve(file.getFileName()), file);
                }
            }
            DurableFile.sync(aside);
        } else {
            Files.createLink(aside, loaded);
        }
        DurableFile.sync(aside.getParent());
        System.err.println("fci-copy: the position of this data is unknown, so it is kept as " + aside);
    }

    /// A copy that restarts before its synchronisation has ended finds the same files again.
    private static boolean isKept(Path loaded) throws IOException {
        for (var aside : namesBeside(loaded).takeWhile(Files::exists).toList()) {
            if (hasSameContent(loaded, aside)) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasSameContent(Path loaded, Path aside) throws IOException {
        if (!Files.isDirectory(loaded)) {
            return Files.exists(aside) && Files.isSameFile(loaded, aside);
        }
        try (var files = Files.newDirectoryStream(loaded, Files::isRegularFile)) {
            for (var file : files) {
                var kept = aside.resolve(file.getFileName());
                // Redis 8 replaces its manifest at each start and stop, to record an offset.
                if (!(file.toString().endsWith(".manifest") ? Files.exists(kept) : hasSameContent(file, kept))) {
                    return false;
                }
            }
        }
        return true;
    }

    private static Path freeNameBeside(Path file) {
        return namesBeside(file).filter(aside -> !Files.exists(aside)).findFirst().orElseThrow();
    }

    private static Stream<Path> namesBeside(Path file) {
        return Stream.iterate(1, number -> number + 1)
                .map(number -> Path.of(file + ".before-fci" + (number == 1 ? "" : "." + number)));
    }

    /// Redis never removes the partial dumps that a crash leaves, and each may be as large as the database.
    ///
    /// @param before the start of this copy; a newer file may be in use
    void deleteTemporaryFiles(Instant before) throws IOException {
        try (var files = Files.newDirectoryStream(dump.getParent(), "temp-*")) {
            for (var file : files) {
                var name = TEMPORARY.matcher(file.getFileName().toString());
                if (name.matches() && !file.equals(dump)) {
                    deleteIfAbandoned(file, Long.parseLong(name.group(1)), before);
                }
            }
        }
    }

    /// Another server may share the directory, so a file stays while the process in its name runs.
    private static void deleteIfAbandoned(Path file, long writer, Instant before) {
        try {
            var written = Files.getLastModifiedTime(file).toInstant();
            if (written.isBefore(before) && ProcessHandle.of(writer)
                    .filter(it -> !it.info().startInstant().orElse(Instant.MIN).isAfter(written)).isEmpty()) {
                Files.delete(file);
            }
        } catch (NoSuchFileException e) {
            // Redis has finished it.
        } catch (IOException e) {
            System.err.println("fci-copy: cannot delete the partial dump " + file + ": " + e);
        }
    }

    interface Completion {
        void run() throws IOException, InterruptedException;
    }

    /// Runs `completion` once a restart would load the primary's data. Failures are retried here, because a repeat of
    /// the whole rebuild would make the primary send everything again.
    void awaitClone(RedisCloneProgress progress, LongSupplier monotonicNanos, Completion completion)
            throws IOException, InterruptedException {
        long now = 0;
        while (true) {
            long begun = monotonicNanos.getAsLong();
            Map<String, String> info = Map.of();
            try {
                info = redis.info();
                switch (progress.next(info, !Files.notExists(dump), now)) {
                    case WAIT -> {
                    }
                    case DELETE_OLD_DUMP -> DurableFile.delete(dump);
                    case SAVE -> redis.call("BGSAVE");
                    case REWRITE_AOF -> redis.call("BGREWRITEAOF");
                    case WRITE_ID -> {
                        completion.run();
                        return;
                    }
                }
            } catch (InterruptedIOException e) {
                throw e;
            } catch (IOException e) {
                if (progress.isSilentForTooLong(now)) {
                    throw e;
                }
                // The driver's own requests show a server that does not answer.
                if (!info.isEmpty()) {
                    progress.failed("it cannot store its data: " + e.getMessage());
                }
            }
            Thread.sleep(POLL_MILLIS);
            now += Math.min((monotonicNanos.getAsLong() - begun) / 1_000_000, MAX_ROUND_MILLIS);
        }
    }
}
