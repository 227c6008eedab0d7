package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// The data directory of a copy: its identity, and the only code that erases it.
final class PgData {
    static final String ID_FILE = "fci.copy";
    private static final String MARKER = "rebuild";

    private final PgLayout layout;
    private final Path data;
    private final String owner;

    /// @param owner identifies the group and the node, so that an ID that came with a clone or a restore is invalid
    PgData(PgLayout layout, String owner) {
        this.layout = layout;
        this.data = layout.data();
        this.owner = owner;
    }

    /// Empty unless the directory holds a whole copy of this group.
    Optional<String> id() throws IOException {
        var line = DurableFile.read(data.resolve(ID_FILE)).strip();
        if (!line.startsWith(owner + " ") || isMarked() || Files.exists(data.resolve("backup_label"))
                || !Files.exists(data.resolve("global/pg_control"))) {
            return Optional.empty();
        }
        var prefix = prefix();
        return line.startsWith(prefix) ? Optional.of(line.substring(prefix.length())) : Optional.empty();
    }

    /// The control file begins with the identifier of the database.
    private String prefix() throws IOException {
        try (var control = Files.newInputStream(data.resolve("global/pg_control"))) {
            return owner + " " + HexFormat.of().formatHex(control.readNBytes(Long.BYTES)) + " ";
        }
    }

    void identify(String id) throws IOException {
        DurableFile.write(data.resolve(ID_FILE), prefix() + id + "\n");
        DurableFile.delete(layout.home().resolve(MARKER));
    }

    /// A server keeps writing to files that have been deleted, and would acknowledge commits.
    void requirePresent() throws CopyFailure {
        if (Files.notExists(data.resolve(ID_FILE))) {
            throw new CopyFailure(data.resolve(ID_FILE) + " has vanished");
        }
    }

    /// Whether the directory holds a stale or partial copy of this group.
    boolean mayErase() throws IOException {
        return isMarked() || id().isPresent();
    }

    /// The inode tells the directory from one that somebody has put in its place.
    private boolean isMarked() throws IOException {
        return Files.exists(data) && DurableFile.read(layout.home().resolve(MARKER)).equals(owner + inode(data));
    }

    /// Whether any group has left a rebuild of the directory unfinished.
    static boolean isPartial(PgLayout layout) throws IOException {
        return DurableFile.read(layout.home().resolve(MARKER)).endsWith(inode(layout.data()));
    }

    private static String inode(Path directory) throws IOException {
        return " " + Files.getAttribute(directory, "unix:ino") + " " + Files.getAttribute(directory, "unix:uid") + "\n";
    }

    /// From here on the directory has no ID, whatever happens.
    void beginRebuild() throws IOException {
        DurableFile.write(layout.home().resolve(MARKER), owner + inode(data));
        DurableFile.delete(data.resolve(ID_FILE));
    }

    /// Leaves an empty directory. Data that is not a copy of this group is renamed.
    void clear() throws IOException {
        if (!mayErase() && !list(data).isEmpty()) {
            var aside = data.resolveSibling(data.getFileName() + ".before-fci");
            for (int number = 2; Files.exists(aside, LinkOption.NOFOLLOW_LINKS); number++) {
                aside = data.resolveSibling(data.getFileName() + ".before-fci." + number);
            }
            Files.move(data, aside, StandardCopyOption.ATOMIC_MOVE);
            System.err.println("fci-copy: moved the data that was here to " + aside);
        }
        Files.createDirectories(data);
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
        DurableFile.sync(data.getParent());
        beginRebuild();
        for (var entry : list(data)) {
            deleteTree(entry);
        }
    }

    /// Symbolic links are not followed.
    static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (var entry : list(path)) {
                deleteTree(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    static List<Path> list(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            return entries.toList();
        } catch (NoSuchFileException e) {
            return List.of();
        }
    }

    static long size(Path path) throws IOException {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return path.toFile().length();
        }
        long bytes = 0;
        for (var entry : list(path)) {
            bytes += size(entry);
        }
        return bytes;
    }

    /// After a reboot, the process ID in the lock file may be that of any other process.
    static Optional<Long> runningServer(Path data) throws IOException {
        var pid = Files.isReadable(data)
                ? DurableFile.read(data.resolve("postmaster.pid")).lines().findFirst().orElse("").replace("-", "")
                : "";
        if (!pid.matches("[0-9]{1,9}")) {
            return Optional.empty();
        }
        try {
            return Files.isSameFile(Path.of("/proc", pid, "cwd"), data)
                    ? Optional.of(Long.parseLong(pid))
                    : Optional.empty();
        } catch (NoSuchFileException | AccessDeniedException e) {
            return Optional.empty();
        }
    }
}
