package io.fci.copy.postgresql;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/// Writes the files that every start writes again, also on a full volume. Thread-safe.
final class GeneratedFiles {
    private final PgLayout layout;
    private Optional<Path> spare = Optional.empty();

    GeneratedFiles(PgLayout layout) {
        this.layout = layout;
    }

    synchronized void replace(String name, byte[] content) throws IOException {
        var next = layout.home().resolve(name + ".new");
        var reserve = layout.home().resolve(name + ".reserve");
        // On a volume without a free inode, the new file takes that of the reserve.
        Files.deleteIfExists(reserve);
        Files.deleteIfExists(next);
        try {
            Files.write(next, content);
        } catch (IOException full) {
            // Commits may be waiting for this change. A short link needs no free block.
            Files.deleteIfExists(next);
            Files.createSymbolicLink(next, writeToMemory(name, content));
        }
        Files.move(next, layout.home().resolve(name), StandardCopyOption.ATOMIC_MOVE);
        try {
            Files.createFile(reserve);
        } catch (IOException full) {
            System.err.println("fci-copy: cannot reserve an inode for " + name + ": " + full);
        }
    }

    private Path writeToMemory(String name, byte[] content) throws IOException {
        if (spare.filter(Files::isDirectory).isEmpty()) {
            spare = Optional.of(Files.createTempDirectory(Path.of("/dev/shm"), "fci"));
        }
        var directory = spare.orElseThrow();
        return Files.move(Files.write(directory.resolve("new"), content), directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /// The server has exited.
    synchronized void discard() throws IOException {
        if (spare.isPresent()) {
            PgData.deleteTree(spare.get());
        }
    }
}
