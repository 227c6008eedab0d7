package io.fci.guard.lease;

import io.fci.guard.protocol.ToDaemon;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The connection of the daemon that this guard obeys, which is the newest.
///
/// A daemon gets reports only after its welcome. The welcome waits for a teardown in progress, because a daemon that is
/// welcomed without an incarnation may propose that the last one is over.
final class DaemonConnection {
    static final long TIMEOUT_NANOS = 10_000_000_000L;
    private static final int MAX_MISSED = 16;

    private final List<Effect> effects;
    private Optional<Daemon> daemon = Optional.empty();
    /// Made once for each daemon, to avoid garbage twenty times a second.
    private Optional<Effect> heartbeat = Optional.empty();
    private boolean welcomed;
    /// The last teardown, until a daemon has been told.
    private Optional<ToDaemon.TornDown> unreported;
    /// The first suspensions of this incarnation that ended while no daemon was connected.
    private final List<ToDaemon.Resumed> missed = new ArrayList<>();

    /// @param found the teardown of an earlier guard's leftovers, if there were any
    DaemonConnection(List<Effect> effects, Optional<ToDaemon.TornDown> found) {
        this.effects = effects;
        this.unreported = found;
    }

    void connected(Daemon newer) {
        daemon.ifPresent(older -> effects.add(new Effect.Supersede(older)));
        daemon = Optional.of(newer);
        heartbeat = Optional.of(new Effect.SignOfLife(newer));
        welcomed = false;
    }

    void disconnected() {
        daemon = Optional.empty();
    }

    boolean is(Daemon from) {
        return daemon.isPresent() && daemon.get() == from;
    }

    boolean isWelcomed() {
        return welcomed;
    }

    /// @param holds the incarnation whose lease is held or suspended; 0: none
    void welcome(long holds) {
        if (!welcomed && daemon.isPresent()) {
            welcomed = true;
            effects.add(new Effect.Welcome(daemon.get(), unreported, holds));
            unreported = Optional.empty();
        }
    }

    void tornDown(ToDaemon.TornDown report) {
        unreported = Optional.of(report);
    }

    void reportTeardown() {
        if (welcomed && daemon.isPresent()) {
            unreported.ifPresent(this::report);
            unreported = Optional.empty();
        }
    }

    void report(ToDaemon message) {
        if (welcomed && daemon.isPresent()) {
            effects.add(new Effect.Tell(daemon.get(), message));
        }
    }

    void resumed(ToDaemon.Resumed message) {
        if (welcomed && daemon.isPresent()) {
            reportMissedSuspensions();
            report(message);
        } else if (missed.size() < MAX_MISSED) {
            missed.add(message);
        }
    }

    /// Not during a suspension, because the daemon would take that one for finished.
    void reportMissedSuspensions() {
        missed.forEach(this::report);
        missed.clear();
    }

    /// Also to a daemon that has not been welcomed yet.
    void leaseLost(ToDaemon.LeaseLost message) {
        missed.clear();
        daemon.ifPresent(to -> effects.add(new Effect.Tell(to, message)));
    }

    void sendHeartbeat() {
        if (welcomed && daemon.isPresent()) {
            effects.add(heartbeat.get());
        }
    }

    /// Closes the connection if the daemon has been silent for too long.
    ///
    /// @param countFrom earlier silence does not count, because the daemon may have been paused with this guard
    boolean timedOut(long now, long countFrom) {
        if (daemon.isEmpty() || now - Math.max(countFrom, daemon.get().heardNanos()) < TIMEOUT_NANOS) {
            return false;
        }
        effects.add(new Effect.HangUp(daemon.get(), "no response for " + TIMEOUT_NANOS / 1_000_000_000L + " s"));
        daemon = Optional.empty();
        return true;
    }
}
