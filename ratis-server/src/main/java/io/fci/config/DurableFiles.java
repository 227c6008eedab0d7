package io.fci.config;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/// Files that are there as a whole or not at all, also after a power failure. Writing follows no link in the last
/// part of a path, because root also writes into directories of the daemon's user.
public final class DurableFiles {
    private DurableFiles() {}

    /// Produces the content of a file. The stream is not buffered.
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /// Changes the attributes of a file before it gets its name.
    public interface Finisher {
        void finish(Path temporary) throws IOException;
    }

    public static void write(Path file, byte[] bytes) throws IOException {
        write(file, out -> out.write(bytes));
    }

    public static void write(Path file, Content content) throws IOException {
        write(file, content, _ -> {});
    }

    /// @param initial the attributes with which the file is created
    public static void write(Path file, Content content, Finisher finisher, FileAttribute<?>... initial)
            throws IOException {
        var temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.deleteIfExists(temporary);
        try (var channel = FileChannel.open(temporary, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                initial)) {
            content.writeTo(Channels.newOutputStream(channel));
            finisher.finish(temporary);
            channel.force(true);
        } catch (IOException e) {
            // A partial snapshot would keep a full disk full.
            try {
                Files.deleteIfExists(temporary);
            } catch (IOException cleanup) {
                e.addSuppressed(cleanup);
            }
            throw e;
        }
        move(temporary, file);
    }

    /// Renames a directory, or a file whose content is already synced. An existing file is replaced.
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        var target = to.toAbsolutePath().getParent();
        var source = from.toAbsolutePath().getParent();
        syncDirectory(target);
        if (!source.equals(target)) {
            syncDirectory(source);
        }
    }

    public static void syncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
