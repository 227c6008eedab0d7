package io.fci.guard.host;

import io.fci.guard.lease.Walls;
import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.NfTables;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Keeps the gate as open as the lease allows, on a thread of its own: the lease thread leaves the deadline here and goes
/// on. Whatever happens to this thread, the kernel closes the gate at the deadline that it was given last.
///
/// A renewal only prolongs what is still open (see [GateRenewal] and, where that does not work, [GateRules#renew]). So a guard that
/// is frozen in the middle of one, and thaws after its lease, opens nothing. A closed gate is opened once in
/// an incarnation and after each suspension, and that is checked against the clock afterwards.
final class KernelGate implements Gate {
    /// A renewal that took longer than this gave its time away: the timeout counts from its end.
    private static final long LATE_NANOS = 8_000_000;

    private static final long POLL_NANOS = 200_000;
    private static final Duration END = Duration.ofSeconds(1);
    private static final long CLOSED = Long.MIN_VALUE;

    private final GateTables tables;
    private final NfTables netlink;
    private final GateRenewal renewal;
    private final Log log;
    private final Thread thread;
    private volatile long wanted = CLOSED;
    private volatile boolean removed;
    /// The value of `wanted` that the kernel was given last.
    private volatile long applied;

    // Of the gate's thread alone.
    private boolean open;
    private boolean failing;
    private boolean changing;

    KernelGate(GateTables tables, Log log) throws SystemCallException {
        this.tables = tables;
        this.log = log;
        netlink = NfTables.open();
        renewal = new GateRenewal(netlink, tables.times());
        thread = Thread.ofPlatform().daemon().name("gate").start(this::run);
    }

    @Override
    public void openUntil(long deadlineNanos) {
        if (deadlineNanos != wanted) {
            wanted = deadlineNanos;
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void close() {
        wanted = CLOSED;
        LockSupport.unpark(thread);
    }

    @Override
    public boolean awaitApplied(long limitNanos) {
        long end = BootClock.now() + limitNanos;
        while (applied != wanted) {
            if (BootClock.now() >= end) {
                return false;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return true;
    }

    @Override
    public void forgetAddresses() {
        tables.uncoverAll();
    }

    @Override
    public void remove() throws IOException {
        removed = true;
        LockSupport.unpark(thread);
        try {
            // A renewal that is under way would put back tables that it misses.
            thread.join(END);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        tables.remove();
    }

    private void run() {
        // Closed first, whatever is there; and the first calls, which are slow, are made before a lease depends on them.
        long done = 0;
        while (!removed) {
            long until = wanted;
            if (until == done) {
                LockSupport.park(this);
                continue;
            }
            done = until;
            try {
                set(until);
                applied = until;
                if (failing) {
                    failing = false;
                    log.info("Kernel gate recovered");
                }
            } catch (IOException e) {
                open = false;
                if (!failing && !removed) {
                    failing = true;
                    log.error("Cannot update the kernel gate, so virtual IP traffic may stop",
                            "error", e.getMessage());
                }
            }
        }
    }

    private void set(long until) throws IOException {
        if (until == CLOSED) {
            shut();
            return;
        }
        if (open) {
            try {
                hold(this::renew, until);
                return;
            } catch (SystemCallException e) {
                if (e.errno() != SystemCallException.ENOENT) {
                    throw e;
                }
                open = false; // It closed by itself as this came late; or somebody took the tables away.
            }
        }
        try {
            hold(this::open, until);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ENOENT) {
                throw e;
            }
            tables.restore();
            hold(this::open, until);
        }
    }

    private interface Way {
        void holdOpen(long millis) throws SystemCallException;
    }

    private void open(long millis) throws SystemCallException {
        netlink.apply(GateRules.open(tables.frames()), millis);
    }

    private void renew(long millis) throws SystemCallException {
        if (renewal.prolongs(millis, tables.frames())) {
            return;
        }
        netlink.apply(GateRules.renew(tables.frames()), millis);
        if (!changing && !tables.times().isEmpty()) {
            changing = true;
            log.warn("Kernel gate renewal packet was lost, renewing by rule set updates instead",
                    "destination", GateRenewal.SELF,
                    "hint", "other rules may drop the packet; the updates slow down listing the rule set");
        }
    }

    /// The timeout counts from when the kernel handles it, which is later than the clock was read, by any time at all if
    /// this guard was frozen in between. Then it is set again from the time of now.
    private void hold(Way way, long until) throws IOException {
        while (true) {
            long start = BootClock.now();
            long millis = Walls.gateMillis(until - start);
            if (millis == 0 || wanted == CLOSED) {
                shut();
                return;
            }
            way.holdOpen(millis);
            open = true;
            if (BootClock.now() - start <= LATE_NANOS) {
                return;
            }
        }
    }

    private void shut() throws IOException {
        open = false;
        netlink.apply(GateRules.close(tables.frames()), 0);
    }
}
