package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.DurableFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// The data directory of a copy: its identity, and the only code that erases it.
final class PgData {
    static final String ID_FILE = "fci.copy";
    /// In place of the ID, until the copy has reached the primary's timeline.
    private static final String REBUILT = "rebuilt";

    private final PgLayout layout;
    private final Path data;
    private final String owner;

    /// @param owner identifies the group and the node, so that an ID that came from another node is invalid
    PgData(PgLayout layout, String owner) {
        this.layout = layout;
        this.data = layout.data();
        this.owner = owner;
    }

    /// Empty unless the directory holds a whole copy of this group.
    Optional<String> id() throws IOException {
        return mark().filter(mark -> !mark.equals(REBUILT) && Files.notExists(data.resolve("backup_label")));
    }

    private Optional<String> mark() throws IOException {
        var line = DurableFile.read(data.resolve(ID_FILE)).strip();
        if (!line.startsWith(owner + " ") || !Files.exists(data.resolve("global/pg_control"))) {
            return Optional.empty();
        }
        var prefix = prefix(data);
        return line.startsWith(prefix) ? Optional.of(line.substring(prefix.length())) : Optional.empty();
    }

    private String prefix(Path directory) throws IOException {
        return owner + " " + systemIdentifier(directory) + " ";
    }

    /// The control file begins with the identifier of the database.
    static String systemIdentifier(Path directory) throws IOException {
        try (var control = Files.newInputStream(directory.resolve("global/pg_control"))) {
            return HexFormat.of().formatHex(control.readNBytes(Long.BYTES));
        }
    }

    void identify(String id) throws IOException {
        DurableFile.write(data.resolve(ID_FILE), prefix(data) + id + "\n");
    }

    /// A server keeps writing to files that have been deleted, and would acknowledge commits.
    void requirePresent() throws CopyFailure {
        if (Files.notExists(data.resolve(ID_FILE))) {
            throw new CopyFailure(data.resolve(ID_FILE) + " has vanished");
        }
    }

    /// Whether the directory holds a copy of this group.
    boolean mayErase() throws IOException {
        return id().isPresent() || mark().equals(Optional.of(REBUILT));
    }

    /// Whether any group has rebuilt the directory, and has not seen it catch up.
    static boolean isUnverified(Path data) throws IOException {
        return DurableFile.read(data.resolve(ID_FILE)).strip().endsWith(" " + REBUILT);
    }

    /// Where a copy is rewound or cloned. Half-finished data is never in the data directory, so nothing that an
    /// operator puts there can be taken for it.
    Path work() {
        return layout.home().resolve("rebuild");
    }

    /// Erases what an interrupted rebuild has left.
    void clearWork() throws IOException {
        requireNoMount(layout.home());
        deleteTree(work());
        deleteTree(discarded());
    }

    private Path discarded() {
        return layout.home().resolve("discarded");
    }

    /// Moves this group's copy into the work directory. It has no ID from here on, whatever happens.
    void moveToWork() throws IOException {
        if (!mayErase()) {
            throw new IOException(data + " is no longer this group's copy");
        }
        requireNoMount(data);
        move(data, work());
    }

    /// Replaces the data directory with the work directory. Data that is not a copy of this group is renamed.
    void install() throws IOException {
        DurableFile.write(work().resolve(ID_FILE), prefix(work()) + REBUILT + "\n");
        Files.setPosixFilePermissions(work(), PosixFilePermissions.fromString(
                Files.getPosixFilePermissions(work().resolve("PG_VERSION")).contains(PosixFilePermission.GROUP_READ)
                        ? "rwxr-x---"
                        : "rwx------"));
        requireNoMount(data);
        if (mayErase()) {
            move(data, discarded());
        } else if (!list(data).isEmpty()) {
            var aside = data.resolveSibling(data.getFileName() + ".before-fci");
            for (int number = 2; Files.exists(aside, LinkOption.NOFOLLOW_LINKS); number++) {
                aside = data.resolveSibling(data.getFileName() + ".before-fci." + number);
            }
            move(data, aside);
            System.err.println("fci-copy: moved the data that was here to " + aside);
        }
        move(work(), data);
        clearWork();
    }

    /// A file system that is mounted below the directory would move with it, and be erased with it. One that is mounted
    /// on it prevents every rename.
    static void requireNoMount(Path directory) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        var prefix = directory.toRealPath() + "/";
        // Not Files.lines: an unrelated mount point need not be valid UTF-8.
        try (var table = new BufferedReader(
                new InputStreamReader(Files.newInputStream(Path.of("/proc/self/mountinfo")), UTF_8))) {
            // The kernel writes spaces and backslashes as octal escapes.
            var point = table.lines().map(line -> line.split(" ", -1)[4].translateEscapes())
                    .filter(each -> (each + "/").startsWith(prefix)).findFirst();
            if (point.isPresent()) {
                throw new IOException(point.get() + " is a mount point, which a clone cannot replace; unmount it");
            }
        }
    }

    private static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        DurableFile.sync(from.getParent());
        DurableFile.sync(to.getParent());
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
