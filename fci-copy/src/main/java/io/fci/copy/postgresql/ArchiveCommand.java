package io.fci.copy.postgresql;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.ToolRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;

/// Runs the user's `archive_command` as the server would, but apart from its queue: a file that the archive refuses
/// there would hold up all later ones.
final class ArchiveCommand {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /// Relative to the data directory. Backups leave it out, and tools find the status files that they expect in it.
    static final String STAGE = "pg_wal/fci_archive";
    private static final String FETCHED = STAGE + "/RECOVERYXLOG";

    private final PgLayout layout;
    private final String archive;
    private final String restore;
private final Duration timeout;

    enum Result {
        ARCHIVED,
        /// The command has failed, and the archive does not return this file.
        MISSING,
        /// The command has failed. Many refuse a file that they have already, and nothing can check that.
        REFUSED
    }

    /// The user's command has timed out, or could not be started.
    static final class Unfinished extends IOException {
        private static final long serialVersionUID = 1L;

        Unfinished(String message, Throwable cause) {
            super(message, cause);
        }

        @Override
        public String toString() {
            return getMessage();
        }
    }

    ArchiveCommand(PgLayout layout) throws IOException, InterruptedException {
        this(layout, TIMEOUT);
    }

    ArchiveCommand(PgLayout layout, Duration timeout) throws IOException, InterruptedException {
        this.timeout = timeout;
        this.layout = layout;
        this.archive = layout.setting("archive_command");
        this.restore = layout.setting("restore_command");
    }

    Result offer(String name, Path content) throws IOException, InterruptedException {
        return offer(name, file -> Files.createLink(file, content), false);
    }

    /// An archive may have a better version of a history file, from the server that wrote it.
    Result offerHistory(String name, String text) throws IOException, InterruptedException {
        return offer(name, file -> Files.writeString(file, text), true);
    }

    /// False without a `restore_command`.
    boolean has(String name) throws IOException, InterruptedException {
        var stage = Files.createDirectories(layout.data().resolve(STAGE));
        try {
            Files.deleteIfExists(layout.data().resolve(FETCHED));
            return fetch(name).isPresent();
        } finally {
            PgData.deleteTree(stage);
        }
    }

    private interface Stager {
        Path stage(Path file) throws IOException;
    }

    private Result offer(String name, Stager stager, boolean looksFirst) throws IOException, InterruptedException {
        var stage = layout.data().resolve(STAGE);
        PgData.deleteTree(stage);
        try {
            Files.createFile(Files.createDirectories(stage.resolve("archive_status")).resolve(name + ".ready"));
            var file = stager.stage(stage.resolve(name));
            if (looksFirst && fetch(name).isPresent()) {
                return Result.ARCHIVED;
            }
            var run = run(archive, name, STAGE + "/" + name);
            if (!archive.isEmpty() && run.status() == 0) {
                return Result.ARCHIVED;
            }
            System.err.println("fci-copy: the archive command failed for " + name + ": " + run.errors());
            if (restore.isEmpty() && !archive.isEmpty()) {
                return Result.REFUSED;
            }
            var fetched = fetch(name);
            return fetched.isPresent() && Files.mismatch(fetched.get(), file) < 0 ? Result.ARCHIVED : Result.MISSING;
        } finally {
            PgData.deleteTree(stage);
        }
    }

    private Optional<Path> fetch(String name) throws IOException, InterruptedException {
        return !restore.isEmpty() && run(restore, name, FETCHED).status() == 0
                ? Optional.of(layout.data().resolve(FETCHED)).filter(Files::exists)
                : Optional.empty();
    }

    private ToolRun run(String command, String name, String path) throws IOException, InterruptedException {
        var line = Pattern.compile("%[%fpr]").matcher(command).replaceAll(place -> switch (place.group()) {
            case "%f" -> name;
            case "%p" -> path;
            // A command that cleans up keeps all files from this one on.
            case "%r" -> "0".repeat(24);
            default -> "%";
        });
        // An interrupt leaves the command running, because a kill could leave half a file in the archive.
        var ended = new Semaphore(0);
        var job = new BackgroundJob<>(() -> ToolRun.of(new ProcessBuilder("/bin/sh", "-c", line)
                .directory(layout.data().toFile()), layout.environment(), timeout), ended::release);
        ended.acquire();
        try {
            return job.result();
        } catch (IOException | CopyFailure e) {
            throw new Unfinished("the command for " + name + " failed: " + e.getMessage(), e);
        }
    }
}
