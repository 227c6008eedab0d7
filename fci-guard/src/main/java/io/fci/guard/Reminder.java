package io.fci.guard;

import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.LeaseHealth;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// When the network is told again where the addresses of this node are. Switches forget, and whoever was cut off while an
/// address moved believes what was true before: so now and then, and as soon as a node that did not answer answers again.
final class Reminder {
    private static final long EVERY_NANOS = 30_000_000_000L;
    /// So long that a lease would have ended.
    private static final long CUT_OFF_MILLIS = 1_000;
    private static final long LOOK_MILLIS = 500;

    private Set<String> cutOff = Set.of();
    private long last;

    Reminder(long now) {
        this.last = now;
    }

    boolean isDue(long now, LeaseHealth health) {
        var away = new TreeSet<String>();
        for (var peer : health.peers()) {
            if (peer.unheardMillis() >= CUT_OFF_MILLIS) {
                away.add(peer.name());
            }
        }
        boolean back = !away.containsAll(cutOff);
        cutOff = away;
        if (back || now - last >= EVERY_NANOS) {
            last = now;
            return true;
        }
        return false;
    }

    /// On a thread of its own, for as long as this process lives.
    static void start(Supplier<LeaseHealth> health, Runnable announce) {
        Thread.ofPlatform().daemon().name("reminder").start(() -> {
            var reminder = new Reminder(BootClock.now());
            while (true) {
                LockSupport.parkNanos(LOOK_MILLIS * 1_000_000);
                if (reminder.isDue(BootClock.now(), health.get())) {
                    announce.run();
                }
            }
        });
    }
}
