package io.fci.consensus.ratis.storage;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.OptionalLong;

/// Tells a data directory from a copy of it that was put back.
///
/// A log of last night looks like that of a node that was away, but its node has forgotten what it acknowledged since: with its vote,
/// acknowledged entries could be outvoted. No copy takes along when its files were made, so one file says that of itself. It is made
/// anew every minute, because a copy may also be put over the files that are there.
///
/// What copies whole disks, such as a snapshot of a virtual machine, takes along everything, and is not noticed.
public final class Birthmark {
    public static final long EVERY_MILLIS = 60_000;
    public static final long ALIVE_MILLIS = 5_000;

    private final Path file;

    public Birthmark(Path data) {
        this.file = data.resolve("born");
    }

    Path file() {
        return file;
    }

    /// When this machine was last seen alive, by its own clock in milliseconds, with an error of some seconds; empty: it never was.
    public OptionalLong aliveMillis() {
        try {
            return OptionalLong.of(Files.getLastModifiedTime(file).toMillis());
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    /// The time of the last change says it, which no disk has to be waited for.
    void alive(long wallMillis) throws IOException {
        Files.setLastModifiedTime(file, FileTime.fromMillis(wallMillis));
    }

    /// False also where nothing is known, as with data of an earlier release.
    boolean isOfACopy() throws IOException {
        if (!Files.exists(file)) {
            return false;
        }
        var says = Files.readString(file);
        return !says.isEmpty() && !says.equals(born(file));
    }

    void make() throws IOException {
        // The content depends on the new file itself.
        DurableFiles.write(file, _ -> {}, next -> {
            var born = born(next);
            Files.writeString(next, born, LinkOption.NOFOLLOW_LINKS);
            if (!born.equals(born(next))) {
                // This file system keeps no such time, and tells that of the last change instead.
                Files.writeString(next, "", StandardOpenOption.TRUNCATE_EXISTING, LinkOption.NOFOLLOW_LINKS);
            }
        });
    }

    private static String born(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).creationTime() + "\n";
    }
}
