package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.LocalConnection;
import io.fci.core.state.CopyFacts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A connection over the Unix socket, with the simple query protocol and without passwords. That is all that the driver
/// needs. The JDBC driver has no Unix sockets without a native library, and would have to be loaded during a failover.
final class PgSession implements AutoCloseable {
    static final String TOO_MANY_CONNECTIONS = "53300";
    private static final String UNKNOWN_DATABASE = "3D000";
    /// For EACCES, ENOTDIR and ENOENT.
    private static final Set<String> FILE_ERRORS = Set.of("42501", "42809", "58P01");
    private static final Set<String> STORAGE_SOURCES = Set.of("md.c", "relmapper.c");
    private static final int PROTOCOL = 3 << 16;
    /// They override whatever the user has set for the role or the database.
    private static final String OPTIONS = "-c search_path=pg_catalog -c statement_timeout=0 -c lock_timeout=0"
            + " -c idle_session_timeout=0 -c client_min_messages=warning"
            + " -c default_transaction_isolation=read\\ committed -c synchronous_commit=local -c jit=off"
            + " -c standard_conforming_strings=on -c log_statement=none -c log_min_duration_statement=-1";

    private final LocalConnection connection;
    private final boolean sender;
    private boolean warned;
    private boolean inQuery;

    /// An error that the server has sent.
    static final class Rejected extends IOException {
        private static final long serialVersionUID = 1L;
        final String code;
        /// The server cannot open a data file. Such errors share their codes with refusals that every copy would make.
        final boolean isDamage;

        Rejected(String code, String message, boolean isDamage) {
            super(message);
            this.code = code;
            this.isDamage = isDamage;
        }

        Optional<CopyFacts.Fault> fault() {
            return isDamage
                    ? Optional.of(CopyFacts.Fault.DATA_UNREADABLE)
                    : Optional.of(CopyFacts.Fault.REFUSES_FCI).filter(_ -> isRefusal());
        }

        boolean isStartingUp() {
            return code.startsWith("57");
        }

        /// Whether the server works, and only denies this role, database or request.
        boolean isRefusal() {
            return isAuthentication() || code.startsWith("3D") || code.startsWith("42") || code.equals("55000")
                    || code.equals(TOO_MANY_CONNECTIONS);
        }

        boolean isAuthentication() {
            return code.startsWith("28");
        }
    }

    /// @param sender as a WAL sender, which runs SQL too, and does not count towards `max_connections`
    PgSession(Path socket, String user, boolean sender, Duration timeout) throws IOException {
        this(socket, user, "postgres", sender, timeout);
    }

    PgSession(Path socket, String user, String database, boolean sender, Duration timeout) throws IOException {
        this.sender = sender;
        connection = new LocalConnection(socket, timeout);
        var parameters = ("user\0" + user + "\0database\0" + database + "\0application_name\0fci\0options\0" + OPTIONS
                + "\0" + (sender ? "replication\0database\0" : "") + "\0").getBytes(UTF_8);
        try {
            connection.write(ByteBuffer.allocate(8 + parameters.length).putInt(8 + parameters.length).putInt(PROTOCOL)
                    .put(parameters).array());
            results();
            // Not an option, so that `reset_val` still shows the user's value.
            query("set default_transaction_read_only = off; select set_config('transaction_timeout', '0', false)"
                    + " where current_setting('transaction_timeout', true) is not null");
            // After an upgrade of glibc or ICU, the server warns at the start of every session.
            warned = false;
        } catch (IOException e) {
            connection.close();
            throw e;
        }
    }

    /// Whether a server that has started fails every session, as with a missing library.
    static boolean isMisconfigured(IOException e) {
        return e instanceof Rejected rejected && !rejected.isStartingUp() && !rejected.isAuthentication()
                && !rejected.code.equals(TOO_MANY_CONNECTIONS) && !rejected.isDamage;
    }

    /// The rows of all statements. A null is an empty text.
    List<List<String>> query(String sql) throws IOException {
        if (inQuery) {
            // After a timeout or an interrupt, the rows of that query would be taken for those of this one.
            throw new IOException("an earlier query of this session has not ended");
        }
        inQuery = true;
        send('Q', (sql + "\0").getBytes(UTF_8));
        return results();
    }

    List<String> row(String sql) throws IOException {
        return query(sql).getLast();
    }

    /// Whether the server has warned about a query, as it does when it stops waiting for its standbys.
    boolean wasWarned() {
        return warned;
    }

    private void send(char type, byte[] body) throws IOException {
        connection
                .write(ByteBuffer.allocate(5 + body.length).put((byte) type).putInt(4 + body.length).put(body).array());
    }

    /// Reads past an error, so that a session which the server keeps open stays usable.
    private List<List<String>> results() throws IOException {
        try {
            return rows();
        } catch (Rejected rejected) {
            try {
                if (!rejected.isAuthentication()) {
                    rows();
                }
            } catch (IOException closed) {
                rejected.addSuppressed(closed);
            }
            throw rejected;
        }
    }

    private List<List<String>> rows() throws IOException {
        var rows = new ArrayList<List<String>>();
        while (true) {
            var head = ByteBuffer.wrap(connection.read(5));
            var body = ByteBuffer.wrap(connection.read(head.getInt(1) - 4));
            switch (head.get(0)) {
                case 'Z' -> {
                    inQuery = false;
                    return rows;
                }
                case 'D' -> rows.add(columns(body));
                case 'E' -> throw error(body);
                case 'N' -> warned |= error(body).code.startsWith("01");
                case 'R' -> {
                    if (body.getInt() != 0) {
                        throw new Rejected("28000", "the server asks for a password", false);
                    }
                }
                default -> {
                    // Descriptions, tags and parameters are of no use here.
                }
            }
        }
    }

    private static List<String> columns(ByteBuffer body) {
        var columns = new ArrayList<String>();
        for (int left = body.getShort(); left > 0; left--) {
            var value = new byte[Math.max(0, body.getInt())];
            body.get(value);
            columns.add(new String(value, UTF_8));
        }
        return columns;
    }

    private Rejected error(ByteBuffer body) {
        var fields = new HashMap<Character, String>();
        for (var field : new String(body.array(), UTF_8).split("\0", -1)) {
            if (!field.isEmpty()) {
                fields.put(field.charAt(0), field.substring(1));
            }
        }
        return new Rejected(fields.getOrDefault('C', ""), fields.getOrDefault('M', ""), isDamage(fields));
    }

    /// Messages are translated, so this reads the code, the source file (F), the function (R) and the detail (D).
    private boolean isDamage(Map<Character, String> fields) {
        var code = fields.getOrDefault('C', "");
        var function = fields.getOrDefault('R', "");
        if (function.equals("InitPostgres")) {
            // A dropped database has no detail, except while it is being dropped. A WAL sender may lack a privilege.
            return code.equals(UNKNOWN_DATABASE) ? fields.containsKey('D') : FILE_ERRORS.contains(code) && !sender;
        }
        return function.equals("ValidatePgVersion")
                || FILE_ERRORS.contains(code) && STORAGE_SOURCES.contains(fields.getOrDefault('F', ""));
    }

    @Override
    public void close() throws IOException {
        try (connection) {
            send('X', new byte[0]);
        } catch (IOException e) {
            // The server has closed it first.
            connection.close();
        }
    }
}
