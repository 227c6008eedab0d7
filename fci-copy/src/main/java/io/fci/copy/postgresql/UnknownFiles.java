package io.fci.copy.postgresql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;

/// Keeps the files in a data directory that are neither PostgreSQL's nor FCI's, such as a dump, through a rewind or a
/// clone. They never replace the primary's, which may be the data of an extension.
final class UnknownFiles {
    private static final Pattern KNOWN = Pattern.compile("""
            base|global|PG_VERSION|lost\\+found|promote|current_logfiles(\\.tmp)?|postmaster\\.(pid|opts)
            |pg_(commit_ts|dynshmem|logical|multixact|notify|replslot|serial|snapshots|stat|stat_tmp|subtrans|tblspc
                |twophase|wal|xact)
            |(postgresql|postgresql\\.auto|pg_hba|pg_ident)\\.conf(\\.tmp|\\.new)?
            |(backup_label|tablespace_map)(\\.old)?|backup_manifest|(standby|recovery)\\.signal
            |autoprewarm\\.blocks(\\.tmp)?|\\.s\\.PGSQL\\..*|fci\\..*|pgsql_tmp.*""", Pattern.COMMENTS);

    /// Only the owner of a file may link it, and a large copy could fill the volume.
    private static final long MAX_COPIED_BYTES = 1 << 20;

    private final PgLayout layout;
    /// Has links to the files until a rebuild is complete.
    private final Path pending;
    /// For those that cannot stay in the data directory.
    private final Path aside;

    UnknownFiles(PgLayout layout) throws IOException {
        this.layout = layout;
        this.pending = layout.scratch().resolve("unknown-files.new");
        this.aside = layout.scratch().resolve("unknown-files");
    }

    /// @param hostFiles that are kept in another way
    void save(Collection<Path> hostFiles) throws IOException {
        for (var file : leaves(entries(layout))) {
            if (hostFiles.stream().anyMatch(path -> !path.equals(layout.data()) && file.startsWith(path))) {
                continue;
            }
            // Moving a directory changes its entry for the parent.
            boolean pinned = Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS) && !Files.isWritable(file);
            if (!Files.isWritable(file.getParent()) || (pinned && !canLink(file))) {
                throw new IOException("a rebuild cannot move " + file + "; give it and its directory to "
                        + PgServer.USER + ", or move it out of " + layout.data());
            }
            var name = layout.data().relativize(file);
            if (canLink(file)) {
                PgHostFiles.link(file, pending.resolve(name));
            } else {
                PgData.move(file, PgData.freeName(placeAside(name)));
            }
        }
    }

    private static boolean canLink(Path file) throws IOException {
        return Files.isSymbolicLink(file) || (Files.isReadable(file) && (Files.size(file) <= MAX_COPIED_BYTES
                || Files.getAttribute(file, "unix:uid").equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"))));
    }

    private Path placeAside(Path name) throws IOException {
        System.err.println("fci-copy: keeping this host's " + name + " in " + aside);
        PgData.createDirectories(aside.resolve(name).getParent());
        return aside.resolve(name);
    }

    /// A rewind would write into the saved files.
    void removeFrom(Path directory) throws IOException {
        for (var file : leaves(PgData.list(pending))) {
            if (!Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                Files.deleteIfExists(directory.resolve(pending.relativize(file)));
            }
        }
    }

    void restoreInto(Path directory) throws IOException {
        var entries = new ArrayList<>(PgData.list(pending));
        entries.remove(pending.resolve(PgVolume.WAL));
        entries.addAll(PgData.list(pending.resolve(PgVolume.WAL)));
        for (var entry : entries) {
            var target = directory.resolve(pending.relativize(entry));
            if (Files.notExists(target, LinkOption.NOFOLLOW_LINKS)) {
                PgHostFiles.link(entry, target);
                continue;
            }
            for (var file : leaves(List.of(entry))) {
                var theirs = directory.resolve(pending.relativize(file));
                if (Files.isRegularFile(file) && (!Files.isRegularFile(theirs) || Files.mismatch(file, theirs) >= 0)) {
                    PgHostFiles.link(file, placeAside(pending.relativize(file)));
                }
            }
        }
    }

    void forget() throws IOException {
        PgData.deleteTree(pending);
    }

    /// At the top of the data directory, and in its `pg_wal`. A rebuild leaves other files on a WAL volume alone.
    static List<Path> entries(PgLayout layout) throws IOException {
        var found = new ArrayList<>(layout.entries());
        found.removeIf(entry -> KNOWN.matcher(entry.getFileName().toString()).matches());
        if (!PgVolume.of(layout.data()).containsKey(layout.wal())) {
            var inWal = new ArrayList<>(PgData.list(layout.wal()));
            inWal.removeAll(new PgVolume(layout.wal(), PgVolume.WAL).entries());
            inWal.removeIf(entry -> KNOWN.matcher(entry.getFileName().toString()).matches());
            found.addAll(inWal);
        }
        return found;
    }

    /// The files and links in these trees. A directory that is empty or cannot be read counts as a file.
    private static List<Path> leaves(List<Path> trees) throws IOException {
        var found = new ArrayList<Path>();
        for (var tree : trees) {
            var children = Files.isDirectory(tree, LinkOption.NOFOLLOW_LINKS) && Files.isReadable(tree)
                    ? PgData.list(tree)
                    : List.<Path>of();
            found.addAll(children.isEmpty() ? List.of(tree) : leaves(children));
        }
        return found;
    }
}
