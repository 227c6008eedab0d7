package io.fci.sim;

import io.fci.guard.lease.Daemon;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// One connection of a daemon to its guard: in order, late, and ended for both when it ends.
final class Line implements Daemon {
    private final Timeline time;
    private final Dice dice;
    final GuardTwin guard;
    final DaemonTwin daemon;
    private long toGuard;
    private long toDaemon;
    private long heard;
    private boolean welcomed;
    private boolean closed;

    Line(Timeline time, Dice dice, GuardTwin guard, DaemonTwin daemon) {
        this.time = time;
        this.dice = dice;
        this.guard = guard;
        this.daemon = daemon;
        this.heard = guard.now();
    }

    @Override
    public long heardNanos() {
        return heard;
    }

    @Override
    public void welcome(Optional<ToDaemon.TornDown> untold, long holds) {
        welcomed = true;
        untold.ifPresent(this::send);
        send(new ToDaemon.Welcome(guard.uuid, holds, Profile.LAN, true, false, false, List.of(), guard.voters()));
    }

    @Override
    public void send(ToDaemon message) {
        event(to -> to.hear(message));
    }

    /// News of what an earlier daemon started mean nothing to this one.
    void event(Consumer<DaemonTwin> what) {
        if (welcomed) {
            toDaemon(() -> what.accept(daemon));
        }
    }

    @Override
    public void alive() {
        // It only moves the daemon's timers on, so it needs no event of its own.
        if (!closed && daemon.alive.acts() && daemon.uses(this)) {
            daemon.timers.heard(daemon.host.profile.leaseNanos());
        }
    }

    @Override
    public void supersede() {
        send(new ToDaemon.Superseded());
        close();
    }

    @Override
    public void close(String why) {
        close();
    }

    void toGuard(Runnable what) {
        if (closed) {
            return;
        }
        toGuard = Math.max(toGuard + 1, time.now() + delay());
        time.after(toGuard - time.now(), () -> guard.alive.now("reader", () -> {
            heard = guard.now();
            what.run();
        }));
    }

    void toDaemon(Runnable what) {
        if (closed) {
            return;
        }
        toDaemon = Math.max(toDaemon + 1, time.now() + delay());
        time.after(toDaemon - time.now(), () -> daemon.alive.now("link", () -> {
            if (daemon.uses(this)) {
                what.run();
            }
        }));
    }

    private long delay() {
        return dice.delay(100 * Timeline.MICRO, 2 * Timeline.MILLI);
    }

    boolean closed() {
        return closed;
    }

    /// What is under way still arrives, then the end of the line does.
    void close() {
        if (closed) {
            return;
        }
        closed = true;
        time.after(Math.max(toGuard - time.now(), 0) + delay(),
                () -> guard.alive.now("reader", () -> guard.disconnected(this)));
        time.after(Math.max(toDaemon - time.now(), 0) + delay(),
                () -> daemon.alive.now("link", () -> daemon.disconnected(this)));
    }
}
