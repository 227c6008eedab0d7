package io.fci.client;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fci.v1.BackupInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;

/// Checks the files that [FciClient#backup] writes, without a cluster.
public final class BackupFile {
    private static final byte[] MAGIC = "FCI-BACKUP\n".getBytes(StandardCharsets.US_ASCII);
    private static final int VERSION = 1;
    private static final int PREFIX_BYTES = MAGIC.length + 2 * Integer.BYTES;
    private static final int MAX_HEADER_BYTES = 1 << 20;
    private static final int DIGEST_BYTES = 32;

    private BackupFile() {}

    /// Verifies the checksum of the whole file.
    ///
    /// @param file a backup
    /// @return its header
    /// @throws IOException if the file cannot be read, is not a backup, is damaged, or has a newer format
    public static BackupInfo verify(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException(file + " is not a regular file");
        }
        long contentBytes = Files.size(file) - DIGEST_BYTES;
        var digest = sha256();
        final byte[] start;
        try (var in = Files.newInputStream(file)) {
            start = in
                    .readNBytes((int) Math.max(MAGIC.length, Math.min(contentBytes, PREFIX_BYTES + MAX_HEADER_BYTES)));
            int compared = Math.min(start.length, MAGIC.length);
            if (compared == 0 || !Arrays.equals(start, 0, compared, MAGIC, 0, compared)) {
                throw new IOException(file + " is not an FCI backup");
            }
            digest.update(start);
            for (long left = contentBytes - start.length; left > 0; left -= MAX_HEADER_BYTES) {
                digest.update(in.readNBytes((int) Math.min(left, MAX_HEADER_BYTES)));
            }
            if (start.length < PREFIX_BYTES || !MessageDigest.isEqual(digest.digest(), in.readNBytes(DIGEST_BYTES))) {
                throw new IOException(file + " is truncated or damaged: its SHA-256 checksum does not match");
            }
        }
        return header(file, start);
    }

    private static BackupInfo header(Path file, byte[] start) throws IOException {
        var numbers = ByteBuffer.wrap(start, MAGIC.length, 2 * Integer.BYTES);
        int version = numbers.getInt();
        if (version != VERSION) {
            throw new IOException(file + " has format version " + version + " and needs a newer release of FCI");
        }
        int length = numbers.getInt();
        if (length < 0 || length > start.length - PREFIX_BYTES) {
            throw new IOException(file + " has an invalid header");
        }
        try {
            return BackupInfo.parser().parseFrom(start, PREFIX_BYTES, length);
        } catch (InvalidProtocolBufferException e) {
            throw new IOException(file + " has an invalid header", e);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
