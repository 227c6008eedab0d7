package io.fci.setup.machine;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/// Creates files for another user. Follows no link in the last part of a path, because root also writes into
/// directories of the daemon's user.
public final class FileOwners {
    public static final String PUBLIC = "rw-r--r--";
    public static final String PRIVATE = "rw-------";

    static final int ROOT = 0;

    private FileOwners() {}

    public static int self() throws IOException {
        return of(Path.of("/proc/self"));
    }

    public static boolean isRoot() throws IOException {
        return self() == ROOT;
    }

    public static int of(Path path) throws IOException {
        return (Integer) Files.getAttribute(path, "unix:uid");
    }

    /// The user that the package creates.
    static Optional<Integer> packageUser() throws IOException {
        return Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.matches("fci:[^:]*:\\d{1,9}:.*")).map(line -> Integer.valueOf(line.split(":")[2]))
                .findFirst();
    }

    /// Replaces a file atomically and durably. The mode does not depend on the umask.
    public static void write(Path file, String text, String mode, int uid) throws IOException {
        DurableFiles.write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)),
                temporary -> give(temporary, mode, uid),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(PRIVATE)));
    }

    /// Moves a file over another one, whose owner, group and mode it gets.
    public static void replace(Path file, Path replacement) throws IOException {
        Files.setAttribute(replacement, "unix:gid", Files.getAttribute(file, "unix:gid"), LinkOption.NOFOLLOW_LINKS);
        give(replacement, PosixFilePermissions.toString(Files.getPosixFilePermissions(file)), of(file));
        DurableFiles.move(replacement, file);
    }

    /// Creates a directory if it is missing, and sets its mode and owner. New parents are open to every user.
    public static void directory(Path directory, String mode, int uid) throws IOException {
        ensureDirectory(directory);
        give(directory.toRealPath(), mode, uid);
    }

    /// Creates a directory if it is missing, and sets its owner. An existing one keeps its mode, which may be all that
    /// protects the other files in it.
    public static void handOver(Path directory, int uid) throws IOException {
        ensureDirectory(directory);
        give(directory.toRealPath(), uid);
    }

    public static void ensureDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            ensureDirectory(directory.getParent());
            Files.createDirectory(directory);
            give(directory, "rwxr-xr-x", self());
            DurableFiles.syncDirectory(directory.getParent());
        }
    }

    static void give(Path path, String mode, int uid) throws IOException {
        Files.getFileAttributeView(path, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                .setPermissions(PosixFilePermissions.fromString(mode));
        give(path, uid);
    }

    /// The group stays, because no mode here gives it more than others.
    static void give(Path path, int uid) throws IOException {
        if (uid != self()) {
            Files.setAttribute(path, "unix:uid", uid, LinkOption.NOFOLLOW_LINKS);
        }
    }
}
