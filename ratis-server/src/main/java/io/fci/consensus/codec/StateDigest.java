package io.fci.consensus.codec;

import io.fci.core.state.State;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// SHA-256 of the encoded state: equal on two replicas exactly when their states are.
public record StateDigest(String hex) {
    public static StateDigest of(State state) {
        var digest = newSha256();
        try {
            SnapshotStream.writeState(state, new DigestOutputStream(OutputStream.nullOutputStream(), digest));
        } catch (IOException e) {
            throw new AssertionError("writing to a digest cannot fail", e);
        }
        return new StateDigest(HexFormat.of().formatHex(digest.digest()));
    }

    public static byte[] sha256(byte[] bytes) {
        return newSha256().digest(bytes);
    }

    public static MessageDigest newSha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform has SHA-256", e);
        }
    }

    @Override
    public String toString() {
        return hex;
    }
}
