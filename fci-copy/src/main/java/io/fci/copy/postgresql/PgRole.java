package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.core.state.Replication;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The role with which the copies connect to the primary. It is no superuser.
final class PgRole {
    private static final String NAME = PgPrimaryAccess.ROLE;

    private final String verifier;

    /// The password is 256 random bits, so more than one iteration would only slow down each connection.
    PgRole(Replication.Secret secret) {
        try {
            var password = secret.value().getBytes(UTF_8);
            var salt = Arrays.copyOf(hmac(password, "salt".getBytes(UTF_8)), 16);
            var salted = hmac(password, ByteBuffer.allocate(salt.length + 4).put(salt).putInt(1).array());
            var base64 = Base64.getEncoder();
            verifier = "SCRAM-SHA-256$1:" + base64.encodeToString(salt) + "$"
                    + base64.encodeToString(
                            MessageDigest.getInstance("SHA-256").digest(hmac(salted, "Client Key".getBytes(UTF_8))))
                    + ":" + base64.encodeToString(hmac(salted, "Server Key".getBytes(UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] hmac(byte[] key, byte[] message) throws GeneralSecurityException {
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(message);
    }

    /// Creates or repairs the role on a primary.
    void ensure(PgSession session) throws IOException {
        var rows = session.query(
                "select rolpassword, rolcanlogin and rolreplication from pg_authid where rolname = '" + NAME + "'");
        if (!rows.equals(List.of(List.of(verifier, "t")))) {
            // The functions are those that pg_rewind calls.
            session.query((rows.isEmpty() ? "create" : "alter") + " role " + NAME + " login replication password '"
                    + verifier + "';"
                    + " grant pg_checkpoint, pg_read_all_stats to " + NAME + "; grant connect on database postgres to "
                    + NAME + ";"
                    + " grant execute on function pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean),"
                    + " pg_read_binary_file(text), pg_read_binary_file(text, bigint, bigint, boolean) to " + NAME);
        }
    }
}
