package io.fci.copy.postgresql;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;

/// Finds what would make a clone of this primary fail, so that no copy is given up for one.
final class PgCloneCheck {
    /// A database may have millions of files, so each call looks at only so many.
    private static final int MAX_FILES_PER_CALL = 1_000;
    /// `pg_basebackup` needs one for the files and one for the WAL. The standby that it replaces frees its own.
    private static final String STATE = "select (select count(*) from pg_stat_replication"
            + " where application_name <> 'fci')"
            + " >= current_setting('max_wal_senders')::int";

    private final PgLayout layout;
    private final Deque<Listing> open = new ArrayDeque<>();
    private Optional<Path> unreadable = Optional.empty();

    private record Listing(DirectoryStream<Path> stream, Iterator<Path> entries) {}

    PgCloneCheck(PgLayout layout) {
        this.layout = layout;
    }

    Optional<String> obstacle(PgSession session) throws IOException {
        if (session.row(STATE).contains("t")) {
            return Optional.of("all max_wal_senders are in use");
        }
        if (PgChecks.inside(layout, PgVolume.of(layout.data()).values()).isPresent()) {
            return Optional.of("it has a tablespace inside its data directory");
        }
        if (unreadable.filter(PgCloneCheck::isUnreadable).isEmpty()) {
            unreadable = PgData.list(layout.data()).stream().filter(PgCloneCheck::isUnreadable).findFirst();
            unreadable = unreadable.isPresent() ? unreadable : continueScan();
        }
        return unreadable.map(file -> "it cannot read " + file);
    }

    private static boolean isUnreadable(Path file) {
        return !Files.isReadable(file) && (Files.isRegularFile(file) || Files.isDirectory(file))
        // The server may have created it since the first look.
                && !Files.isReadable(file);
    }

    private Optional<Path> continueScan() throws IOException {
        if (open.isEmpty()) {
            enter(layout.data());
            for (var volume : PgVolume.of(layout.data()).values()) {
                if (!volume.isWal()) {
                    enter(volume.directory().resolve(volume.name()));
                }
            }
        }
        for (int count = 0; count < MAX_FILES_PER_CALL && !open.isEmpty(); count++) {
            var next = next().filter(file -> !file.equals(layout.wal()));
            if (next.filter(file -> isUnreadable(file) && !Files.isSymbolicLink(file)).isPresent()) {
                return next;
            }
            if (next.filter(file -> Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)).isPresent()) {
                enter(next.get());
            }
        }
        return Optional.empty();
    }

    /// Empty at the end of a directory.
    private Optional<Path> next() throws IOException {
        try {
            if (open.getLast().entries().hasNext()) {
                return Optional.of(open.getLast().entries().next());
            }
        } catch (DirectoryIteratorException e) {
            close();
            throw e.getCause();
        }
        open.removeLast().stream().close();
        return Optional.empty();
    }

    /// The scan spans many calls, so [#next] and [#close] close the stream.
    @SuppressWarnings("StreamResourceLeak")
    private void enter(Path directory) throws IOException {
        try {
            var stream = Files.newDirectoryStream(directory);
            open.addLast(new Listing(stream, stream.iterator()));
        } catch (NoSuchFileException e) {
            // A database has been dropped.
        }
    }

    void close() throws IOException {
        while (!open.isEmpty()) {
            open.removeLast().stream().close();
        }
    }
}
