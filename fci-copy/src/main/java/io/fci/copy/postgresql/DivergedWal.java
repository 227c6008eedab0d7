package io.fci.copy.postgresql;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Saves the WAL that a copy has beyond the primary's history, before a rewind or a clone discards it. Each rebuild
/// makes one set, which appears whole or not at all. Thread-safe.
final class DivergedWal {
    static final int MAX_SETS = 5;
    /// In a set that lacks some of the WAL.
    static final String INCOMPLETE = "INCOMPLETE";
    private static final long MAX_BYTES = 1L << 30;
    /// The rebuild and the server need the space more.
    private static final int FREE_SPACE_SHARE = 4;
    private static final String WORK = ".new";

    private final PgLayout layout;
    private final Path directory;
    private volatile String failure = "";

    DivergedWal(PgLayout layout) {
        this.layout = layout;
        this.directory = layout.home().resolve("diverged");
    }

    /// No failure prevents the rebuild, because commits may wait for it, and damaged files may be its reason.
    ///
    /// @param forks of the primary's timeline
    /// @param certain whether the copy is known to have passed the fork
    void save(String dataId, List<CopyPosition> forks, long timeline, boolean certain) throws InterruptedException {
        try {
            var fork = new PgTimelines(layout.wal()).divergence(forks, timeline);
            var segments = segmentsFrom(fork);
            if (!segments.isEmpty() && (certain || endsAfter(fork))) {
                save("%08X-%016X-%s".formatted(fork.term(), fork.offset(), dataId), segments);
            }
        } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            failure = "it could not save its diverged WAL: " + e;
            System.err.println("fci-copy: " + failure);
        }
    }

    /// The size of a segment is that of the files, because the control file may be damaged.
    private List<Path> segmentsFrom(CopyPosition fork) throws IOException {
        long segmentBytes = PgData.list(layout.wal()).stream()
                .filter(file -> file.getFileName().toString().matches("[0-9A-F]{24}"))
                .mapToLong(file -> file.toFile().length()).max().orElse(0);
        var files = new ArrayList<Path>();
        var wal = new WalFiles(layout.wal(), segmentBytes);
        for (var segment : segmentBytes == 0 ? List.<WalFiles.Segment>of() : wal.segmentsIn(layout.wal())) {
            if (segment.timeline() >= fork.term() && segment.number() >= fork.offset() / segmentBytes
                    && wal.isWritten(segment)) {
                files.add(wal.file(segment));
            }
        }
        return files;
    }

    /// An end that cannot be read counts as a later one.
    private boolean endsAfter(CopyPosition fork) throws InterruptedException {
        try {
            var end = PgWalEnd.of(layout);
            return end.equals(CopyPosition.UNKNOWN) || end.offset() > fork.offset();
        } catch (IOException e) {
            return true;
        }
    }

    /// Keeps the segments next to the fork, because the later ones cannot be replayed without them.
    private void save(String name, List<Path> segments) throws IOException {
        var set = directory.resolve(name);
        var work = directory.resolve(WORK);
        PgData.deleteTree(work);
        if (Files.exists(set)) {
            // An earlier attempt of this rebuild has saved it.
            return;
        }
        long segmentBytes = Math.max(1, PgData.size(segments) / segments.size());
        long limit = Math.min(MAX_BYTES, layout.walLimitMegabytes() << 20);
        long free = Files.getFileStore(layout.home()).getUsableSpace();
        var saved = segments.stream().limit(Math.min(limit, free / FREE_SPACE_SHARE) / segmentBytes).toList();
        try {
            PgData.createDirectories(work);
            for (var file : PgData.list(layout.wal())) {
                if (saved.contains(file) || (file.toString().endsWith(".history") && Files.size(file) > 0)) {
                    // Not a link, because a rewind writes into the files.
                    DurableFile.sync(Files.copy(file, work.resolve(file.getFileName())));
                }
            }
            var count = saved.size() + " of " + segments.size() + " segments of diverged WAL";
            if (saved.size() < segments.size()) {
                DurableFile.write(work.resolve(INCOMPLETE), "This has only the first " + count + ".\n");
            }
            DurableFile.sync(work);
            PgData.move(work, set);
            failure = "";
            System.err.println("fci-copy: saved " + count + " in " + set
                    + (saved.size() < segments.size() ? "; the rest exceeds the limit or the free space" : ""));
        } finally {
            PgData.deleteTree(work);
        }
        var older = new ArrayList<>(sets().stream().filter(each -> !each.equals(set)).toList());
        long room = limit - saved.size() * segmentBytes;
        while (older.size() >= MAX_SETS || (!older.isEmpty() && PgData.size(older) > room)) {
            discard(older.removeFirst());
        }
    }

    /// A clone comes first, because commits may wait for it. Nothing is given up unless that is enough.
    void makeRoom(long bytes) throws IOException {
        var sets = new ArrayList<>(sets());
        long left = PgData.size(sets) - bytes;
        while (left >= 0 && PgData.size(sets) > left) {
            var oldest = sets.removeFirst();
            discard(oldest);
            failure = "it has given up the diverged WAL in " + oldest + " to make room for a clone";
        }
    }

    private void discard(Path set) throws IOException {
        System.err.println("fci-copy: deleting the diverged WAL in " + set + " to make room");
        PgData.deleteTree(directory.resolve(WORK));
        PgData.move(set, directory.resolve(WORK));
        PgData.deleteTree(directory.resolve(WORK));
    }

    /// Oldest first. An operator's own files are no sets.
    List<Path> sets() throws IOException {
        return PgData.list(directory).stream()
                .filter(set -> set.getFileName().toString().matches("[0-9A-F]{8}-[0-9A-F]{16}-\\w+"))
                .sorted(Comparator.comparing((Path set) -> set.toFile().lastModified()).thenComparing(set -> set))
                .toList();
    }

    /// For the copy's status.
    Optional<String> remark() throws IOException {
        if (!failure.isEmpty()) {
            return Optional.of(failure);
        }
        return sets().reversed().stream().findFirst().map(set -> Files.exists(set.resolve(INCOMPLETE))
                ? "its diverged WAL exceeded the limit, and only a part is saved in " + set
                : "its diverged WAL is saved in " + set);
    }
}
