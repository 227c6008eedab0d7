package io.fci.sim;

import java.util.ArrayList;
import java.util.List;

/// A clock of one machine: it began anywhere, runs a little fast or slow, and stands still while the machine is frozen by what it
/// runs on. What falls due on the machine then happens when it wakes, at the time it was due by this clock. A machine has two: that
/// which leases are counted by, and that which its time service steers and everybody else reads.
public final class MachineClock {
    private final Timeline time;
    private long offset;
    private long steeredAt;
    private double rate;
    private long stood;
    private long stoppedAt = -1;
    /// The machine is paused, and this clock counts that time.
    private boolean counting;
    private final List<Runnable> onWake = new ArrayList<>();

    MachineClock(Timeline time, long offset, double rate) {
        this.time = time;
        this.offset = offset;
        this.rate = rate;
    }

    long now() {
        return offset + (long) ((running() - steeredAt) * (1 + rate));
    }

    private long running() {
        return (stopped() && !counting ? stoppedAt : time.now()) - stood;
    }

    /// From now on it runs at this rate.
    void steer(double faster) {
        offset = now();
        steeredAt = running();
        rate = faster;
    }

    long millis() {
        return now() / Timeline.MILLI;
    }

    void after(long nanos, Runnable what) {
        at(now() + nanos, what);
    }

    private void at(long due, Runnable what) {
        if (stopped()) {
            onWake(() -> at(due, what));
            return;
        }
        // Rounded up, so that a timer never fires early.
        long truly = (long) Math.ceil((due - now()) / (1 + rate)) + 1;
        time.after(truly, () -> {
            if (stopped() || now() < due) {
                at(due, what);
            } else {
                what.run();
            }
        });
    }

    /// Whether the machine is paused, with or without this clock.
    public boolean stopped() {
        return stoppedAt >= 0;
    }

    void onWake(Runnable what) {
        onWake.add(what);
    }

    void stop() {
        if (!stopped()) {
            stoppedAt = time.now();
        }
    }

    /// Nothing on the machine runs, but the clock does.
    void pause() {
        if (!stopped()) {
            stop();
            counting = true;
        }
    }

    void go() {
        if (!stopped()) {
            return;
        }
        stood += counting ? 0 : time.now() - stoppedAt;
        counting = false;
        stoppedAt = -1;
        var waiting = List.copyOf(onWake);
        onWake.clear();
        waiting.forEach(Runnable::run);
    }
}
