package io.fci.consensus.ratis.storage;

import io.fci.config.DurableFiles;
import io.fci.consensus.codec.CodecException;
import io.fci.consensus.codec.SnapshotStream;
import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.codec.StateDigest;
import io.fci.core.state.State;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Optional;

/// A snapshot on disk: the encoded state with its place in the log, then the SHA-256 of that. Ratis checks its own MD5
/// only when a snapshot arrives from a peer, never when one is loaded; a flipped bit would otherwise become the truth.
public final class SnapshotFile {
    private static final int DIGEST_BYTES = 32;
    private static final int BUFFER_BYTES = 64 * 1024;

    private SnapshotFile() {}

    /// Writes nothing that could not be read again: the log before it is thrown away afterwards.
    public static void write(Path file, Snapshot snapshot) throws IOException {
        try {
            DurableFiles.write(file, out -> write(out, snapshot));
        } catch (CodecException e) {
            throw new IOException("snapshot " + file + " could not be read again: " + e.getMessage(), e);
        }
    }

    /// Writes the bytes of the file. Throws [CodecException].
    public static void write(OutputStream out, Snapshot snapshot) throws IOException {
        var digest = StateDigest.newSha256();
        SnapshotStream.write(snapshot, new DigestOutputStream(out, digest));
        out.write(digest.digest());
    }

    static Snapshot read(Path file, long term, long index) throws IOException {
        return read(file, term, index, State.EMPTY);
    }

    /// @param term and index that the file's name promises
    /// @param previous the state that the snapshot replaces; unchanged specifications are shared with it
    public static Snapshot read(Path file, long term, long index, State previous) throws IOException {
        var snapshot = read(file, previous);
        if (snapshot.term() != term || snapshot.index() != index) {
            throw new IOException("snapshot " + file + " holds term " + snapshot.term() + " index " + snapshot.index()
                    + ", not what its name says");
        }
        return snapshot;
    }

    static Snapshot read(Path file, State previous) throws IOException {
        var damage = damage(file);
        if (damage.isPresent()) {
            throw new IOException("snapshot " + file + " is " + damage.get());
        }
        int length = Math.toIntExact(Files.size(file) - DIGEST_BYTES);
        try (var in = Files.newInputStream(file)) {
            return SnapshotStream.read(in, length, previous);
        } catch (CodecException e) {
            throw new IOException("snapshot " + file + " cannot be understood by this release: " + e.getMessage(), e);
        }
    }

    /// A pass of its own, so that damaged bytes never reach the decoder.
    ///
    /// @return empty if the digest matches
    static Optional<String> damage(Path file) throws IOException {
        long size = Files.size(file);
        if (size < DIGEST_BYTES) {
            return Optional.of("truncated: it has " + size + " bytes");
        }
        var digest = StateDigest.newSha256();
        try (var in = Files.newInputStream(file)) {
            var buffer = new byte[BUFFER_BYTES];
            for (long left = size - DIGEST_BYTES; left > 0; left -= BUFFER_BYTES) {
                digest.update(buffer, 0, in.readNBytes(buffer, 0, (int) Math.min(left, BUFFER_BYTES)));
            }
            return MessageDigest.isEqual(in.readNBytes(DIGEST_BYTES), digest.digest())
                    ? Optional.empty()
                    : Optional.of("damaged: its SHA-256 does not match");
        }
    }
}
