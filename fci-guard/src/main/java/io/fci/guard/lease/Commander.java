package io.fci.guard.lease;

import io.fci.guard.protocol.ToDaemon;
import java.util.List;
import java.util.Optional;

/// The daemon that commands this guard: the newest that connected. It is welcomed, and from then on told what happens, only
/// when nothing of a lost incarnation is left: with its welcome it may propose that the last one is over, or hears that it is not.
final class Commander {
    static final long SILENCE_NANOS = 10_000_000_000L;

    private final List<Effect> effects;
    private Optional<Daemon> daemon = Optional.empty();
    /// Made once for a daemon, because a guard makes no garbage twenty times a second.
    private Optional<Effect> signOfLife = Optional.empty();
    private boolean welcomed;
    /// The last teardown, while no daemon was told of it.
    private Optional<ToDaemon.TornDown> untold;

    /// @param effects where what is to be done is added
    /// @param found what an earlier guard left behind and this one ended, if anything
    Commander(List<Effect> effects, Optional<ToDaemon.TornDown> found) {
        this.effects = effects;
        this.untold = found;
    }

    /// The one before commands no longer, and is told so.
    void connected(Daemon newer) {
        daemon.ifPresent(older -> effects.add(new Effect.Supersede(older)));
        daemon = Optional.of(newer);
        signOfLife = Optional.of(new Effect.SignOfLife(newer));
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

    /// @param clean nothing of a lost incarnation is left, and this guard may hold another one
    /// @param holds the incarnation whose lease is held; 0: none
    void welcome(boolean clean, long holds) {
        if (!welcomed && clean && daemon.isPresent()) {
            welcomed = true;
            effects.add(new Effect.Welcome(daemon.get(), untold, holds));
            untold = Optional.empty();
        }
    }

    void tornDown(ToDaemon.TornDown report) {
        untold = Optional.of(report);
    }

    void tellTeardown() {
        if (welcomed && daemon.isPresent()) {
            untold.ifPresent(this::report);
            untold = Optional.empty();
        }
    }

    void report(ToDaemon message) {
        if (welcomed && daemon.isPresent()) {
            effects.add(new Effect.Tell(daemon.get(), message));
        }
    }

    /// Also to one that was not welcomed yet: its groups are gone.
    void leaseLost(ToDaemon.LeaseLost message) {
        daemon.ifPresent(to -> effects.add(new Effect.Tell(to, message)));
    }

    void alive() {
        if (welcomed && daemon.isPresent()) {
            effects.add(signOfLife.get());
        }
    }

    /// Whether it said nothing for too long; then it commands no longer.
    boolean fellSilent(long now) {
        if (daemon.isEmpty() || now - daemon.get().heardNanos() < SILENCE_NANOS) {
            return false;
        }
        effects.add(new Effect.HangUp(daemon.get(), "no response for " + SILENCE_NANOS / 1_000_000_000L + " s"));
        daemon = Optional.empty();
        return true;
    }
}
