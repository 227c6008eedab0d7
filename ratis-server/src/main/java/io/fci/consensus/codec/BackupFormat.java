package io.fci.consensus.codec;

import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.core.state.Feature;
import io.fci.core.state.State;
import io.fci.v1.BackupInfo;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.DigestOutputStream;
import java.util.Arrays;
import java.util.Optional;

/// A backup file: [#MAGIC], the format version and the length of the header as big-endian 32-bit integers, the header,
/// a snapshot, and the SHA-256 of all that. The client library's `BackupFile` reads the same layout.
public final class BackupFormat {
    private static final byte[] MAGIC = "FCI-BACKUP\n".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int PREFIX_BYTES = MAGIC.length + 2 * Integer.BYTES;
    private static final int DIGEST_BYTES = 32;
    private static final int MAX_BYTES = 200 << 20;

    private BackupFormat() {}

    public record Content(BackupInfo info, State state) {}

    public static void write(Content content, OutputStream target) throws IOException {
        var digest = StateDigest.newSha256();
        var out = new DataOutputStream(new DigestOutputStream(target, digest));
        out.write(MAGIC);
        out.writeInt(VERSION);
        out.writeInt(content.info().getSerializedSize());
        content.info().writeTo(out);
        SnapshotStream.write(new Snapshot(0, 0, content.state()), out);
        target.write(digest.digest());
    }

    /// @throws IOException whose message follows the name of the file
    public static Content read(InputStream source) throws IOException {
        var prefix = source.readNBytes(PREFIX_BYTES);
        int compared = Math.min(prefix.length, MAGIC.length);
        if (compared == 0 || !Arrays.equals(prefix, 0, compared, MAGIC, 0, compared)) {
            throw new IOException("is not an FCI backup");
        }
        var bytes = source.readNBytes(MAX_BYTES);
        if (source.read() >= 0) {
            throw new IOException("is larger than " + (MAX_BYTES >> 20) + " MiB");
        }
        int end = bytes.length - DIGEST_BYTES;
        var digest = StateDigest.newSha256();
        digest.update(prefix);
        digest.update(bytes, 0, Math.max(0, end));
        if (end < 0 || !Arrays.equals(digest.digest(), 0, DIGEST_BYTES, bytes, end, bytes.length)) {
            throw new IOException("is truncated or damaged: its SHA-256 checksum does not match");
        }
        var numbers = ByteBuffer.wrap(prefix, MAGIC.length, 2 * Integer.BYTES);
        int version = numbers.getInt();
        if (version != VERSION) {
            throw new IOException("has format version " + version + " and needs a newer release of FCI");
        }
        int headerBytes = numbers.getInt();
        if (headerBytes < 0 || headerBytes > end) {
            throw new IOException("has an invalid header");
        }
        var info = BackupInfo.parser().parseFrom(bytes, 0, headerBytes);
        if (info.getFeatureLevel() > Feature.NEWEST) {
            throw new IOException("has feature level " + info.getFeatureLevel() + " and needs release "
                    + info.getRelease() + " of FCI or a newer one");
        }
        return new Content(info, state(info, new ByteArrayInputStream(bytes, headerBytes, end - headerBytes)));
    }

    private static State state(BackupInfo info, ByteArrayInputStream in) throws IOException {
        try {
            var state = SnapshotStream.read(in, in.available(), State.EMPTY).state();
            if (!state.clusterId().equals(Optional.of(info.getClusterId())) || state.revision() != info.getRevision()
                    || state.featureLevel() != info.getFeatureLevel()) {
                throw new IOException("has a header that does not match its content");
            }
            return state;
        } catch (CodecException e) {
            throw new IOException("was written by release " + info.getRelease() + " and cannot be read by this one: "
                    + e.getMessage(), e);
        }
    }
}
