package io.fci.copy.postgresql;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/// The WAL segment in which a timeline begins. A standby streams it again, from its beginning and into a new file. The
/// server prefers that file to the old one, so if the stream breaks off, it loses WAL that it has acknowledged.
///
/// @param end the offset of the fork in both files
record PgForkSegment(Path oldFile, Path newFile, long end) {
    private static final int CHUNK_BYTES = 64 << 10;

    /// @param crashed the new file may have holes, and not only end early
    void complete(boolean crashed) throws IOException {
        try (var old = FileChannel.open(oldFile);
                var next = FileChannel.open(newFile, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            if (isPartOf(next, old, crashed ? 0 : Math.max(0, end - CHUNK_BYTES), end)) {
                for (long done = 0; done < end;) {
                    done += old.transferTo(done, end - done, next.position(done));
                }
                next.force(true);
            }
        } catch (NoSuchFileException e) {
            // The running server has just recycled the segment, so it is long past it.
        }
    }

    /// Whether the files differ in the range, but only where the first has zeros.
    private static boolean isPartOf(FileChannel part, FileChannel whole, long from, long end) throws IOException {
        boolean differs = false;
        for (long at = from; at < end && whole.size() >= end; at += CHUNK_BYTES) {
            var ours = read(part, at, end);
            var theirs = read(whole, at, end);
            for (int i = Arrays.mismatch(ours, theirs); i >= 0 && i < ours.length; i++) {
                if (ours[i] != 0 && ours[i] != theirs[i]) {
                    return false;
                }
                differs = true;
            }
        }
        return differs;
    }

    private static byte[] read(FileChannel file, long at, long end) throws IOException {
        var buffer = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end - at));
        for (int count = 0; count >= 0 && buffer.hasRemaining();) {
            count = file.read(buffer, at + buffer.position());
        }
        return buffer.array();
    }
}
