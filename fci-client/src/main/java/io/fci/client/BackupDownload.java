package io.fci.client;

import io.fci.v1.BackupInfo;
import io.fci.v1.BackupRequest;
import io.fci.v1.BackupResponse;
import io.fci.v1.BackupServiceGrpc;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/// Receives a backup into a temporary file, verifies it, and gives it its name.
final class BackupDownload {
    /// A node checks the whole state before it sends the first part.
    private static final Duration MAX_SILENCE = Duration.ofSeconds(60);
    private static final long MAX_BYTES = 1L << 30;

    private BackupDownload() {}

    static BackupInfo save(Session session, Path file, boolean replace) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        if (!replace && Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        var directory = file.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        // Has mode 600 from its creation.
        var temporary = Files.createTempFile(directory, ".fci-backup-", ".tmp");
        final BackupInfo info;
        try {
            try (var out = FileChannel.open(temporary, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
                receive(session, out);
                out.force(true);
            }
            info = BackupFile.verify(temporary);
            publish(temporary, file, replace);
        } finally {
            Files.deleteIfExists(temporary);
        }
        // Windows cannot open a directory.
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        }
        return info;
    }

    private static void receive(Session session, FileChannel out) throws IOException {
        var stream = new ResumingStream<>(session, BackupServiceGrpc.getBackupMethod(),
                BackupRequest::getDefaultInstance, MAX_SILENCE);
        try {
            while (true) {
                var item = stream.poll().orElse(null);
                if (item instanceof ResumingStream.Received<BackupResponse> received) {
                    append(out, received.message());
                } else if (item instanceof ResumingStream.Ended<BackupResponse> ended) {
                    if (ended.failure().isEmpty()) {
                        return;
                    }
                    var failure = stream.failOver(ended.failure().get());
                    if (stream.overdue()) {
                        throw failure;
                    }
                    // The next node sends another snapshot.
                    out.truncate(0);
                } else {
                    stream.await(MAX_SILENCE.toNanos());
                }
            }
        } finally {
            stream.close();
        }
    }

    private static void append(FileChannel out, BackupResponse part) throws IOException {
        var data = part.getData().asReadOnlyByteBuffer();
        if (out.position() + data.remaining() > MAX_BYTES) {
            throw new IOException("the backup is larger than " + MAX_BYTES + " bytes");
        }
        while (data.hasRemaining()) {
            out.write(data);
        }
    }

    private static void publish(Path temporary, Path file, boolean replace) throws IOException {
        if (replace) {
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            return;
        }
        try {
            // Unlike a rename, this fails atomically if the file has appeared meanwhile.
            Files.createLink(file, temporary);
        } catch (FileSystemException | UnsupportedOperationException e) {
            // The file system may have no hard links. This too refuses an existing file.
            Files.move(temporary, file);
        }
    }
}
