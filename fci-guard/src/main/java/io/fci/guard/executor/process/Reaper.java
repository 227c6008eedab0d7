package io.fci.guard.executor.process;

import io.fci.guard.linux.Child;
import io.fci.guard.linux.News;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Notices the end of every child at once, through its pidfd, on one thread for all of them, and collects it. Those that go on cost nothing,
/// however many there are.
public final class Reaper {
    private static final int LATE_MILLIS = 1_000;
    private static final long REST_NANOS = 1_000_000;

    private record Watched(Child child, Consumer<Child.Ending> ended) {}

    /// Both are bounded by the number of children alive.
    private final Map<Long, Watched> watched = new ConcurrentHashMap<>();
    /// Of whom there is no news, as the kernel had no room for that: looked at each second.
    private final Set<Long> late = ConcurrentHashMap.newKeySet();
    private final Set<Integer> pids = ConcurrentHashMap.newKeySet();
    private final AtomicLong numbers = new AtomicLong();
    private final News news;
    private final Log log;

    public Reaper(Log log) throws SystemCallException {
        this(new News(), log);
    }

    Reaper(News news, Log log) {
        this.news = news;
        this.log = log;
        Thread.ofPlatform().daemon().name("reaper").start(this::run);
    }

    /// `ended` is called on the reaper's thread: take note and return.
    public void watch(Child child, Consumer<Child.Ending> ended) {
        long number = numbers.incrementAndGet();
        pids.add(child.pid());
        watched.put(number, new Watched(child, ended));
        try {
            news.add(child.ended(), number);
        } catch (SystemCallException e) {
            log.warn("Cannot watch a process, polling it every second instead", "pid", child.pid(),
                    "error", e.getMessage());
            late.add(number);
        }
    }

    /// A live view of the processes that are being watched. It may lack one that has reused a pid at once.
    public Set<Integer> pids() {
        return Collections.unmodifiableSet(pids);
    }

    private void run() {
        while (true) {
            try {
                news.await(LATE_MILLIS).forEach(this::look);
                late.removeIf(this::look);
            } catch (SystemCallException e) {
                log.warn("Cannot wait for child processes", "error", e.getMessage());
            }
        }
    }

    /// @return whether it is over
    private boolean look(long number) {
        var each = watched.get(number);
        if (each == null) {
            // Its descriptor could not be taken off the list, as was noted then. The kernel tells of it again and again until the last copy
            // is closed, and whoever has that needs a processor for it.
            LockSupport.parkNanos(REST_NANOS);
            return true;
        }
        Optional<Child.Ending> ending;
        try {
            ending = each.child().collect();
        } catch (SystemCallException e) {
            log.warn("Cannot read the exit status of a process", "pid", each.child().pid(), "error", e.getMessage());
            ending = Optional.of(new Child.Ending(255, 0));
        }
        if (ending.isEmpty()) {
            return false;
        }
        forget(number, each.child());
        each.ended().accept(ending.get());
        return true;
    }

    private void forget(long number, Child child) {
        watched.remove(number);
        pids.remove(child.pid());
        try {
            if (!late.contains(number)) {
                news.remove(child.ended());
            }
        } catch (SystemCallException e) {
            log.warn("Cannot stop watching an exited process", "pid", child.pid(), "error", e.getMessage());
        }
        child.close();
    }
}
