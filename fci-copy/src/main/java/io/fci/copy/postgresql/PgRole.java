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
    /// Those that `pg_rewind` calls.
    private static final List<String> FUNCTIONS = List.of("pg_ls_dir(text, boolean, boolean)",
            "pg_stat_file(text, boolean)", "pg_read_binary_file(text)",
            "pg_read_binary_file(text, bigint, bigint, boolean)");
    private static final String STATE = """
            select rolpassword, rolcanlogin and rolreplication and rolinherit and rolconnlimit = -1
                and coalesce(rolvaliduntil, 'infinity') = 'infinity'
                and not exists (select from pg_db_role_setting where setrole = r.oid
                    and setdatabase in (0, (select oid from pg_database where datname = 'postgres')))
                and pg_has_role(r.oid, 'pg_checkpoint', 'usage') and pg_has_role(r.oid, 'pg_read_all_stats', 'usage')
                and has_database_privilege(r.oid, 'postgres', 'connect')
                and (select bool_and(has_function_privilege(r.oid, name, 'execute')) from unnest(array['%s']) name)
            from pg_authid r where rolname = '%s'""".formatted(String.join("', '", FUNCTIONS), NAME);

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

    /// Like [#ensure], but a repair that the server refuses, as through an event trigger, does not prevent a failover.
    void ensureExists(PgSession session) throws IOException {
        try {
            ensure(session);
        } catch (PgSession.Rejected e) {
            if (session.query(STATE).isEmpty()) {
                throw e;
            }
            System.err.println("fci-copy: cannot repair the role " + NAME + ": " + e.getMessage());
        }
    }

    /// Creates the role on a primary, or repairs whatever would prevent its next login, clone or rewind. Open
    /// connections would hide that until a failover.
    void ensure(PgSession session) throws IOException {
        var rows = session.query(STATE);
        if (rows.equals(List.of(List.of(verifier, "t")))) {
            return;
        }
        if (!rows.isEmpty()) {
            System.err.println("fci-copy: repairing the role " + NAME);
        }
        // From version 16, each membership has its own option.
        var inherit = session.row("select current_setting('server_version_num')::int >= 160000").contains("t")
                ? " with inherit true"
                : "";
        session.query("""
                %2$s role %1$s login replication inherit connection limit -1 valid until 'infinity' password '%3$s';
                alter role %1$s reset all;
                alter role %1$s in database postgres reset all;
                grant pg_checkpoint, pg_read_all_stats to %1$s%4$s;
                grant connect on database postgres to %1$s;
                grant execute on function %5$s to %1$s""".formatted(NAME, rows.isEmpty() ? "create" : "alter", verifier,
                inherit, String.join(", ", FUNCTIONS)));
    }
}
