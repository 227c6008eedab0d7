package io.fci.guard.executor.ownership;

import io.fci.guard.linux.AtomicFiles;
import io.fci.guard.protocol.Frames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// Stores cleanup records as `<run>/undo/<number>`. Guards of earlier releases use the same files.
public final class CleanupFiles implements CleanupRecords.Store {
    private final Path directory;

    /// @param run the run directory
    public CleanupFiles(Path run) throws IOException {
        this.directory = run.resolve("undo");
        // Records hold the environment of programs, secrets included.
        Files.createDirectories(directory,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    @Override
    public List<Long> numbers() throws IOException {
        try (var files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).filter(name -> name.matches("0|[1-9][0-9]{0,17}"))
                    .map(Long::valueOf).sorted().toList();
        }
    }

    @Override
    public byte[] read(long number) throws IOException {
        if (!Files.isRegularFile(file(number)) || Files.size(file(number)) > Frames.LIMIT) {
            throw new IOException("not a regular file of at most " + Frames.LIMIT + " bytes");
        }
        return Files.readAllBytes(file(number));
    }

    @Override
    public synchronized void write(long number, byte[] bytes) throws IOException {
        AtomicFiles.replace(file(number), bytes, directory.resolve("next"));
    }

    @Override
    public void delete(long number) throws IOException {
        Files.deleteIfExists(file(number));
    }

    @Override
    public String location(long number) {
        return file(number).toString();
    }

    private Path file(long number) {
        return directory.resolve(Long.toString(number));
    }
}
