package io.fci.consensus.ratis.storage;

import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.support.Causes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Keeps a second daemon out of a data directory. Ratis has a lock of its own, but takes it after the marker is read and
/// says so only after seconds of trying.
public final class DataLock implements AutoCloseable {
    private final FileChannel channel;

    private DataLock(FileChannel channel) {
        this.channel = channel;
    }

    public static DataLock take(Path data) throws CannotStart {
        try {
            var channel = FileChannel.open(data.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (lock(channel)) {
                return new DataLock(channel);
            }
            channel.close();
        } catch (IOException e) {
            throw new CannotStart("cannot lock data directory " + data + ": " + Causes.sentence(e), e);
        }
        throw new CannotStart("data directory " + data + " is in use by another daemon; stop it first");
    }

    /// The lock lives as long as the channel.
    private static boolean lock(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
