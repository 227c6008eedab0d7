package io.fci.audit;

import com.google.protobuf.util.JsonFormat;
import io.fci.config.DurableFiles;
import io.fci.time.Clock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// One rotating file of JSON lines, with its queue. One thread at a time may flush it.
final class AuditFile {
    static final int MAX_BYTES = 4 << 20;
    static final int GENERATIONS = 5;
    static final int MAX_QUEUED = 10_000;

    private static final int MAX_BATCH = 500;

    private final Path path;
    private final long maxBytes;
    private final AuditQueue queue;

    AuditFile(Path path, long maxBytes, Clock clock) {
        this.path = path;
        this.maxBytes = maxBytes;
        queue = new AuditQueue(MAX_QUEUED, clock);
    }

    Path path() {
        return path;
    }

    AuditQueue queue() {
        return queue;
    }

    /// Stores at least what was queued before the call.
    void flush() throws IOException {
        for (int written = 0; written <= MAX_QUEUED; written += MAX_BATCH) {
            var batch = queue.peek(MAX_BATCH);
            if (batch.records().isEmpty()) {
                return;
            }
            var printer = JsonFormat.printer().omittingInsignificantWhitespace();
            var lines = new StringBuilder();
            for (var record : batch.records()) {
                lines.append(printer.print(record)).append('\n');
            }
            append(lines.toString().getBytes(StandardCharsets.UTF_8));
            queue.remove(batch);
        }
    }

    private void append(byte[] lines) throws IOException {
        if (Files.isRegularFile(path) && Files.size(path) + lines.length > maxBytes) {
            rotate();
        }
        try (var file = open(path)) {
            long end = file.length();
            try {
                file.seek(Math.max(0, end - 1));
                // A power loss may have cut the last line.
                if (end > 0 && file.read() != '\n') {
                    file.write('\n');
                }
                file.write(lines);
                file.getFD().sync();
            } catch (IOException e) {
                // The next attempt repeats all of these lines.
                file.setLength(end);
                throw e;
            }
        }
    }

    private void rotate() throws IOException {
        for (int age = GENERATIONS - 1; age > 0; age--) {
            if (Files.exists(generation(age - 1))) {
                DurableFiles.move(generation(age - 1), generation(age));
            }
        }
    }

    private Path generation(int age) {
        return age == 0 ? path : path.resolveSibling(path.getFileName() + "." + age);
    }

    /// Creates the file and its directory for the daemon's user alone. It is no channel, because an interrupt at
    /// shutdown would close that in the middle of a line.
    static RandomAccessFile open(Path path) throws IOException {
        var directory = path.getParent();
        if (!Files.isDirectory(directory)) {
            Files.createDirectory(directory,
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        if (!Files.exists(path)) {
            Files.createFile(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        return new RandomAccessFile(path.toFile(), "rw");
    }
}
