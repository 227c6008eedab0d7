package io.fci.copy.program;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// Knows the term and the offset of a Redis server's data, also after a restart. A snapshot restores its replication ID
/// and offset, so it is enough to know the term of each ID. For other files the position itself is recorded.
/// Thread-safe.
final class RedisPositions {
    private static final long RETRY_MILLIS = 10_000;

    /// Whether the server has loaded an append-only file that lacks its last data.
    final boolean loadedOtherData;
    private final Path path;
    private final Optional<String> inventedId;
    private RedisPositionFile file;
    private RedisPositionFile written;
    private Optional<BackgroundJob<RedisPositionFile>> writing = Optional.empty();
    private long retryAt = Long.MIN_VALUE;
    /// The term and the fork that the next new ID gets, and the ID that the server had before.
    private Optional<RedisPositionFile.History> expected = Optional.empty();
    private CopyPosition position = CopyPosition.UNKNOWN;
    private boolean hasKeys;
    private RedisSettings settings;
    /// A full synchronisation has emptied the server, and has not finished.
    private boolean flushed;
    /// Whether an exit in order leaves all data in the files. Redis also exits with 0 if its append-only file lacks
    /// some.
    private boolean savesAll = true;
    /// The append-only file holds the data that is in memory, unlike after a full synchronisation.
    private boolean appending;
    private Optional<Sample> sample = Optional.empty();
    private String lastSave = "";

    private record Sample(CopyPosition position, boolean hasKeys, Optional<AppendOnlyEnd> end, long millis) {}

    /// @param trusted whether the file is about the data that the server has loaded
    /// @param firstInfo of the server, before it has followed a primary or been promoted
    RedisPositions(Path directory, String group, boolean trusted, RedisSettings settings,
            Map<String, String> firstInfo) throws IOException {
        this.settings = settings;
        inventedId = RedisPositionFile.inventedId(firstInfo);
        path = directory.resolve(RedisPositionFile.NAME);
        written = RedisPositionFile.parse(trusted ? DurableFile.read(path) : "", group);
        var end = appendedEnd();
        file = written.checkedAgainst(end);
        loadedOtherData = end.isPresent() && !written.histories().isEmpty() && !written.describes(end);
    }

    private Optional<AppendOnlyEnd> appendedEnd() {
        return AppendOnlyEnd.of(path.getParent(), settings);
    }

    static long offset(Map<String, String> info) {
        return Long.parseLong(info.getOrDefault("master_repl_offset", "0"));
    }

    static boolean isPrimary(Map<String, String> info) {
        return "master".equals(info.get("role"));
    }

    /// Of the server's data, according to the record of a former group.
    synchronized CopyPosition locateIn(RedisPositionFile record, Map<String, String> info) {
        return record.checkedAgainst(appendedEnd()).loaded(info, inventedId);
    }

    /// Call before the server is promoted, or is told to follow.
    synchronized void expect(String presentId, long term, long fork) {
        expected = Optional.of(new RedisPositionFile.History(presentId, term, fork));
    }

    /// Call before the server gets an ID that belongs to no term.
    synchronized void expectNothing() {
        expected = Optional.empty();
    }

    /// The server has written the data that it has loaded into the other kind of file, and has taken no write since.
    synchronized void converted(Map<String, String> info, RedisSettings next) {
        settings = next;
        file = file.storing(file.loaded(info, inventedId), RedisFiles.hasKeys(info), appendedEnd());
    }

    /// @param owned the data is this group's. Until then the file stays as a former group has left it
    synchronized CopyPosition observe(Map<String, String> info, RedisSettings settings, boolean owned, long now) {
        var id = info.getOrDefault("master_replid", "");
        boolean loading = "1".equals(info.get("loading"));
        boolean syncing = loading || "1".equals(info.get("master_sync_in_progress"));
        // A server that has loaded a dump may have its primary's ID already.
        expected.filter(next -> !syncing && file.history(id).isEmpty()
                && (!next.id().equals(id) || "up".equals(info.get("master_link_status"))))
                .ifPresent(next -> file = file.with(new RedisPositionFile.History(id, next.term(), next.fork())));
        // A replica keeps its ID and offset through the flush, but shows 0 or 1 as the offset of its link.
        long link = Long.parseLong(info.getOrDefault("slave_repl_offset", Long.toString(offset(info))));
        flushed = link <= 1 && (link != offset(info) || loading)
                && (flushed || loading || (hasKeys && !RedisFiles.hasKeys(info)));
        this.settings = settings;
        hasKeys = RedisFiles.hasKeys(info);
        position = locate(info);
        if (settings.isPersistent()) {
            record(info, syncing, settings.syncMillis(), now);
            if (owned) {
                write(now);
            }
        }
        return position;
    }

    private CopyPosition locate(Map<String, String> info) {
        var found = flushed ? CopyPosition.UNKNOWN : file.loaded(info, inventedId);
        // Without persistence, a dump that a synchronisation has left is no measure of the data.
        return found.term() == 0 && !settings.isPersistent() && !isPrimary(info) ? CopyPosition.UNKNOWN : found;
    }

    private void record(Map<String, String> info, boolean syncing, long syncMillis, long now) {
        var save = info.getOrDefault("rdb_last_save_time", "");
        if ("1".equals(info.get("aof_enabled"))) {
            boolean rewrites = "1".equals(info.get("aof_rewrite_in_progress"))
                    || "1".equals(info.get("aof_rewrite_scheduled"));
            // On a replica, a rewrite may follow a synchronisation that was too short to be seen.
            appending = !syncing && (!rewrites || (appending && isPrimary(info)));
            savesAll = appending && "ok".equals(info.get("aof_last_write_status"));
            if (!savesAll || "0".equals(info.getOrDefault("aof_pending_bio_fsync", "0"))) {
                recordAppended(savesAll, syncMillis, now);
            }
        } else if (settings.appendFile().isEmpty() && file.appended().isPresent()) {
            // The append-only file was disabled at run time, and falls behind from now on.
            file = file.checkedAgainst(Optional.empty());
            savesAll = true;
        } else if (isPrimary(info) && "0".equals(info.get("repl_backlog_active")) && !save.equals(lastSave)) {
            // Such a primary leaves its ID out of its snapshots.
            file = lastSave.isEmpty() ? file : file.storing(position, hasKeys, Optional.empty());
        }
        lastSave = save;
    }

    private void recordAppended(boolean works, long syncMillis, long now) {
        var due = sample.filter(each -> works && now - each.millis() >= syncMillis);
        due.ifPresent(each -> file = file.storing(each.position(), each.hasKeys(), each.end()));
        if (!works || due.isPresent() || sample.isEmpty()) {
            sample = Optional.of(new Sample(position, hasKeys, appendedEnd(), now)).filter(_ -> works);
        }
    }

    /// In the background, because a sync on a busy disk would keep the driver from reporting.
    private void write(long now) {
        if (writing.filter(BackgroundJob::isDone).isPresent()) {
            try {
                written = writing.get().result();
            } catch (IOException | CopyFailure e) {
                System.err.println("fci-copy: cannot record the position: " + e);
                retryAt = now + RETRY_MILLIS;
            }
            writing = Optional.empty();
        }
        if (writing.isEmpty() && !file.equals(written) && now >= retryAt) {
            var next = file;
            writing = Optional.of(new BackgroundJob<>(() -> {
                DurableFile.write(path, next.text());
                return next;
            }, () -> {}));
        }
    }

    /// The server's files have all its data.
    synchronized void store() throws IOException, InterruptedException {
        if (writing.isPresent()) {
            writing.get().cancel();
            writing = Optional.empty();
        }
        if (settings.isPersistent() && position.term() > 0) {
            file = savesAll ? file.storing(position, hasKeys, appendedEnd()) : file;
            DurableFile.write(path, file.text());
            written = file;
        }
    }
}
