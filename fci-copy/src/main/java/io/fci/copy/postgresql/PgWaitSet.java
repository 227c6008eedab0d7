package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.BackgroundJob;
import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/// Makes a primary's commits wait for exactly the log's set, and knows from when on that is certain.
final class PgWaitSet {
    private final PgDriver driver;
    private final PgServer server;
    private Waiting waiting;
    private Optional<BackgroundJob<Boolean>> probe = Optional.empty();
    private boolean acknowledged;
    /// The value that a new connection has shown.
    private Optional<String> inForce = Optional.empty();
    private long version;
    private OptionalLong tamperedAt = OptionalLong.empty();

    /// Whether commits wait at all. The checkpointer switches that, and does so late while it is busy.
    private enum Waiting {
        ON, SWITCHING_OFF, OFF_OR_UNKNOWN
    }

    PgWaitSet(PgDriver driver) {
        this.driver = driver;
        this.server = driver.server();
        this.waiting = server.takeOverridden() ? Waiting.OFF_OR_UNKNOWN : Waiting.ON;
    }

    /// Of the set that is in force; 0 before the first.
    long version() {
        return version;
    }

    /// Whether a commit has returned in this term.
    boolean isAcknowledged() {
        return acknowledged;
    }

    boolean isTampered() {
        return tamperedAt.isPresent();
    }

    /// @param row begins with [PgServer#MANAGED_COLUMNS], as the driver's session has them
    void verify(List<String> row, long now) throws IOException, InterruptedException {
        if (server.takeOverridden() || inForce.filter(value -> !value.equals(row.getFirst())).isPresent()) {
            System.err.println("fci-copy: a setting of replication was changed outside FCI; restoring it");
            tamperedAt = OptionalLong.of(version);
            inForce = Optional.empty();
            waiting = Waiting.OFF_OR_UNKNOWN;
            cancel();
        }
        server.isConfigured(row, now);
    }

    /// @return whether the set is in force
    boolean apply(CopyGoal.WaitSet set, long now) throws IOException, InterruptedException, CopyFailure {
        if (tamperedAt.isPresent() && set.version() > tamperedAt.getAsLong() && !set.anyInSync()) {
            tamperedAt = OptionalLong.empty();
        }
        var wanted = set.asynchronous() || set.dataIds().isEmpty()
                ? ""
                : "FIRST " + set.dataIds().size() + " (" + String.join(", ", set.dataIds()) + ")";
        collectProbe();
        if (!wanted.isEmpty() && waiting != Waiting.ON && !switchOn(now)) {
            return false;
        }
        if (!put(wanted, now)) {
            return false;
        }
        version = set.version();
        if (!acknowledged || waiting == Waiting.SWITCHING_OFF) {
            commit();
        }
        return true;
    }

    /// Only a commit that is seen waiting proves it. Until then no commit returns that could be taken for a safe one.
    private boolean switchOn(long now) throws IOException, InterruptedException {
        if (waiting == Waiting.SWITCHING_OFF) {
            // The checkpointer could otherwise switch off after the proof.
            if (put("", now)) {
                commit();
            }
            return false;
        }
        if (!put(PgConfig.NOBODY, now)) {
            return false;
        }
        commit();
        if (server.session().row("select " + PgPrimary.COMMITS_WAIT).getFirst().equals("t")) {
            waiting = Waiting.ON;
            // An earlier probe may have returned without a standby, and must not count.
            cancel();
        }
        return waiting == Waiting.ON;
    }

    /// @return whether a new connection shows the value, so that the postmaster has signalled every WAL sender
    private boolean put(String value, long now) throws IOException, InterruptedException {
        if (inForce.equals(Optional.of(value))) {
            return true;
        }
        inForce = Optional.empty();
        if (!server.config.managed().standbys().equals(value)) {
            if (value.isEmpty() && waiting == Waiting.ON) {
                cancel();
                waiting = Waiting.SWITCHING_OFF;
            }
            server.configure(new PgConfig.Managed(value, "", ""), now);
        }
        try (var session = server.connect(PgServer.TIMEOUT)) {
            var row = session.row("select " + PgServer.MANAGED_COLUMNS);
            server.isConfigured(row, now);
            if (!row.getFirst().equals(value)) {
                return false;
            }
        }
        inForce = Optional.of(value);
        if (acknowledged || probe.isPresent()) {
            // Waiting commits are released only when a standby replies, which an idle one rarely does.
            server.session().query(PgHealth.COMMIT);
        }
        return true;
    }

    private void commit() {
        if (probe.isEmpty()) {
            probe = Optional.of(new BackgroundJob<>(() -> {
                try (var session = server.connect(PgPrimary.UNBOUNDED)) {
                    session.query("set synchronous_commit = on; " + PgHealth.COMMIT);
                    return !session.wasWarned();
                }
            }, driver.wake));
        }
    }

    private void collectProbe() throws IOException, CopyFailure {
        var done = probe.filter(BackgroundJob::isDone);
        if (done.isPresent()) {
            probe = Optional.empty();
            boolean returned = done.get().result();
            waiting = returned && waiting == Waiting.SWITCHING_OFF ? Waiting.OFF_OR_UNKNOWN : waiting;
            // While it is switching on, a commit returns without any standby.
            acknowledged |= returned && !server.config.managed().standbys().equals(PgConfig.NOBODY);
        }
    }

    void cancel() throws InterruptedException {
        if (probe.isPresent()) {
            probe.get().cancel();
            probe = Optional.empty();
        }
    }
}
