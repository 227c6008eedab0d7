package io.fci.copy.postgresql;

import io.fci.copy.driver.BackgroundJob;
import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.CopyObservation;
import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks a server every two seconds with a new connection, and does its housekeeping there: a hung postmaster still
/// serves old connections, and a hung disk still answers queries. Thread-safe.
final class PgHealth {
    private static final long INTERVAL_MILLIS = 2_000;
    /// It forces a commit record and a flush, without a table.
    static final String COMMIT = "select pg_logical_emit_message(true, 'fci', '')";

    private final PgLayout layout;
    private final PgServer server;
    private final PgRole role;
    private final BackgroundJob<Void> job;
    private volatile Optional<CopyGoal.Lead> primary = Optional.empty();
    private volatile String trouble = "";
    private volatile String note = "";
    private volatile String configuration = "";

    PgHealth(PgLayout layout, PgServer server, PgRole role) {
        this.layout = layout;
        this.server = server;
        this.role = role;
        this.job = new BackgroundJob<>(() -> {
            while (true) {
                check();
                Thread.sleep(INTERVAL_MILLIS);
            }
        }, () -> {});
    }

    void lead(CopyGoal.Lead lead) {
        primary = Optional.of(lead);
    }

    /// Adds its findings.
    void describe(CopyObservation seen) throws IOException, CopyFailure {
        if (job.isDone()) {
            job.result();
        }
        seen.trouble = trouble;
        seen.configuration = configuration;
        seen.note = seen.note.isEmpty() ? note : seen.note;
    }

    void cancel() throws InterruptedException {
        job.cancel();
    }

    private void check() throws InterruptedException {
        var notes = new ArrayList<>(server.config.remarks);
        var failing = "PostgreSQL accepts no connection: ";
        try (var session = connect(notes)) {
            var lead = primary;
            if (lead.isPresent()) {
                failing = "PostgreSQL cannot commit: ";
                session.query(COMMIT);
            }
            trouble = "";
            maintain(session, lead, notes);
        } catch (IOException e) {
            // Neither a restart nor a failover helps against too many clients.
            boolean full = e instanceof PgSession.Rejected rejected
                    && rejected.code.equals(PgSession.TOO_MANY_CONNECTIONS);
            trouble = full ? "" : failing + e.getMessage();
        }
        note = String.join("; ", notes);
    }

    private PgSession connect(List<String> notes) throws IOException, InterruptedException {
        try {
            return server.connect(false, PgServer.TIMEOUT);
        } catch (PgSession.Rejected e) {
            if (!e.code.equals(PgSession.TOO_MANY_CONNECTIONS)) {
                throw e;
            }
            notes.add("all its connections are in use");
            return server.connect(true, PgServer.TIMEOUT);
        }
    }

    private void maintain(PgSession session, Optional<CopyGoal.Lead> lead, List<String> notes)
            throws InterruptedException {
        try {
            server.reloadRules();
            if (server.config.isFrozen()) {
                notes.add("its configuration has an error, and is ignored until that is fixed");
                layout.setting("port");
                server.config.freeze(Optional.empty());
                server.signal("HUP");
            }
            configuration = digest(session);
            // Only a rule that cannot be parsed has no type. The error itself may quote a password.
            if (!session.query("select 1 from pg_hba_file_rules where type is null").isEmpty()) {
                notes.add("its pg_hba.conf has an error, so the server keeps its old rules and could not restart");
            }
            if (lead.isPresent()) {
                role.ensure(session);
                PgSlots.maintain(session, lead.get());
                session.query(
                        "select 'logical slots do not fail over' where exists (select from pg_replication_slots"
                                + " where slot_type = 'logical')"
                                + " union all select 'it has tablespaces, so no copy can be cloned' where exists"
                                + " (select from pg_tablespace where oid >= 16384)")
                        .forEach(row -> notes.add(row.getFirst()));
            }
        } catch (IOException e) {
            notes.add(e.getMessage());
        }
    }

    private String digest(PgSession session) throws IOException {
        var settings = session.query("select name, setting from pg_file_settings where sourcefile <> "
                + PgConfig.quoted(layout.home().resolve("postgresql.conf").toString()) + " order by name, seqno");
        return Integer.toHexString((settings + server.config.userRules().replaceAll("#.*|\\s", "")).hashCode());
    }
}
