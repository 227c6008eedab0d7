package io.fci.guard.executor.probe;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// Identifies a process by its name and command line, as `NAME:DIGEST` in hexadecimal. The Raft log stores it, so it
/// must not reveal arguments, which a start script may fill with secrets. All texts have one character per byte.
final class CommandFingerprint {
    private static final Pattern FORM = Pattern.compile("(?:[0-9a-f]{2})*:[0-9a-f]+");
    private static final int DIGEST_BYTES = 16;

    private CommandFingerprint() {}

    /// @param directory empty if the working directory does not identify the process
    static String of(String name, String commandLine, String directory) {
        return HexFormat.of().formatHex(name.getBytes(StandardCharsets.ISO_8859_1)) + ":"
                + digest((directory + "\0" + commandLine).getBytes(StandardCharsets.ISO_8859_1));
    }

    static String digest(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes), 0, DIGEST_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime has SHA-256", e);
        }
    }

    /// Empty for a text that is no fingerprint.
    static String name(String fingerprint) {
        return FORM.matcher(fingerprint).matches()
                ? new String(HexFormat.of().parseHex(fingerprint, 0, fingerprint.indexOf(':')),
                        StandardCharsets.ISO_8859_1)
                : "";
    }
}
