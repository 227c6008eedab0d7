package io.fci.copy.program;

import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.LocalConnection;
import io.fci.copy.driver.ServerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Removes the zeros that a power failure can leave at the end of an append-only file, in place of its unsynced writes.
/// Redis refuses to start with them, and its group would wait for this copy. No whole command ends with a zero.
final class RedisTailRepair {
    /// Only the server knows where its files are. With these arguments it loads and saves nothing, and serves no host.
    private static final List<String> WITHOUT_DATA = List.of("--appendonly", "no", "--save", "", "--dbfilename",
            "fci-absent.rdb", "--bind", "127.0.0.1", "--port", "0");
    private static final Duration POLL = Duration.ofMillis(20);
    private static final int MAX_POLLS = 250;
    private static final int BLOCK_BYTES = 64 << 10;

    private RedisTailRepair() {}

    /// @param command of a server that has exited during its start
    /// @param owner the beginning of the ID file of this copy; other data is left alone
    /// @return the data directory; empty if the server does not start without data either
    static Optional<Path> run(List<String> command, Path socket, String owner)
            throws IOException, InterruptedException {
        Files.deleteIfExists(socket);
        var server = new ProcessBuilder(Stream.concat(command.stream(), WITHOUT_DATA.stream()).toList())
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        try {
            for (int polls = 0; polls < MAX_POLLS && !server.waitFor(POLL); polls++) {
                if (isListening(socket)) {
                    var redis = new RedisClient(socket, () -> {}, () -> 0);
                    repair(redis, owner);
                    return Optional.of(Path.of(redis.setting("dir")));
                }
            }
            return Optional.empty();
        } finally {
            ServerProcess.kill(server.toHandle());
        }
    }

    /// The file appears before the server listens on it.
    private static boolean isListening(Path socket) {
        try (var _ = new LocalConnection(socket, POLL)) {
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void repair(RedisClient redis, String owner) throws IOException {
        var directory = Path.of(redis.setting("dir"));
        var base = directory.resolve(RedisSettings.appendFile(redis));
        var end = AppendOnlyEnd.of(base);
        if (end.bytes() == 0 || !DurableFile.read(directory.resolve(RedisVerbs.ID_FILE)).startsWith(owner)) {
            return;
        }
        try (var file = new RandomAccessFile(end.file(base).toFile(), "rw")) {
            long length = lengthWithoutZeros(file, end.bytes());
            // A file that has grown belongs to a server that runs outside FCI.
            if (length < end.bytes() && file.length() == end.bytes()) {
                file.getChannel().truncate(length).force(true);
                System.err.println("fci-copy: removed " + (end.bytes() - length) + " zeros from the end of "
                        + end.file(base) + " for the next start");
            }
        }
    }

    private static long lengthWithoutZeros(RandomAccessFile file, long size) throws IOException {
        var block = new byte[BLOCK_BYTES];
        for (long end = size; end > 0; end -= BLOCK_BYTES) {
            int count = (int) Math.min(end, BLOCK_BYTES);
            file.seek(end - count);
            file.readFully(block, 0, count);
            for (int i = count; i > 0; i--) {
                if (block[i - 1] != 0) {
                    return end - count + i;
                }
            }
        }
        return 0;
    }
}
