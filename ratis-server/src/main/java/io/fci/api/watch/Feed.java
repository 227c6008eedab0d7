package io.fci.api.watch;

import io.fci.api.call.Consensus;
import io.fci.api.call.Statuses;
import io.fci.api.call.UnaryCalls;
import io.fci.api.watch.RecentRevisions.Revision;
import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.core.state.State;
import io.fci.v1.ErrorReason;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries what is applied to those who watch. One thread does all of it: it takes changes and new watchers from one queue,
/// so that snapshot, history and bookmarks of a watcher can never pass each other. The applying thread only puts in.
public final class Feed implements AutoCloseable {
    private static final int MOST_WATCHERS = 200;
    private static final int MOST_INPUTS = 10_000;
    private static final Duration TICK = Duration.ofMillis(200);
    private static final Duration IDLE_TICK = Duration.ofSeconds(5);
    private static final Duration FUTURE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(Feed.class);

    private final Consensus consensus;
    private final BlockingQueue<Input> inputs = new ArrayBlockingQueue<>(MOST_INPUTS);
    private final AtomicBoolean overflown = new AtomicBoolean();
    private final AtomicLong queuedHeapBytes = new AtomicLong();
    private final AtomicBoolean wakeQueued = new AtomicBoolean();
    private final List<Watcher> watchers = new ArrayList<>();
    private final RecentRevisions history = new RecentRevisions();
    private final Thread thread = Thread.ofPlatform().daemon().name("fci-watch").unstarted(this::run);
    private final Journal.Subscription subscription;
    private volatile boolean closed;
    private State state = State.EMPTY;

    private sealed interface Input {}

    private record Changed(Change change, long heapBytes) implements Input {}

    private record Wake() implements Input {}

    private record Opened(Watcher watcher) implements Input {}

    public Feed(Consensus consensus) {
        this.consensus = consensus;
        this.subscription = consensus.journal().follow(this::changed);
        thread.start();
    }

    /// Called on the applying thread.
    private void changed(Change change) {
        long bytes = change instanceof Change.Advanced(var before, var after, var events, _)
                ? RecentRevisions.heapBytes(before, after, events)
                : 0;
        if (queuedHeapBytes.getAndAdd(bytes) > RecentRevisions.MAX_HEAP_BYTES
                || !inputs.offer(new Changed(change, bytes))) {
            queuedHeapBytes.addAndGet(-bytes);
            overflown.set(true);
        }
    }

    /// A watcher can take more messages. From any thread.
    void wake() {
        if (wakeQueued.compareAndSet(false, true) && !inputs.offer(new Wake())) {
            // The queue is full, so the thread is awake.
            wakeQueued.set(false);
        }
    }

    private void dequeued(Input input) {
        if (input instanceof Changed changed) {
            queuedHeapBytes.addAndGet(-changed.heapBytes());
        } else if (input instanceof Wake) {
            wakeQueued.set(false);
        }
    }

    /// From any thread.
    void open(Watcher watcher) {
        if (closed || !inputs.offer(new Opened(watcher))) {
            watcher.end(consensus.stopping());
        }
    }

    @Override
    public void close() {
        closed = true;
        subscription.close();
        thread.interrupt();
    }

    private void run() {
        while (!closed) {
            try {
                var input = inputs.poll((watchers.isEmpty() ? IDLE_TICK : TICK).toMillis(), TimeUnit.MILLISECONDS);
                boolean lost = overflown.getAndSet(false);
                if (input != null) {
                    dequeued(input);
                    take(input);
                }
                if (lost) {
                    startOver(Statuses.of(ErrorReason.ERROR_REASON_SLOW_CONSUMER,
                            "this node could not follow its own changes; resume after the last revision that arrived"));
                }
                tick(System.nanoTime());
            } catch (InterruptedException e) {
                // Only close interrupts.
                closed = true;
            } catch (RuntimeException e) {
                startOver(UnaryCalls.bug(e));
            }
        }
        watchers.forEach(w -> w.end(consensus.stopping()));
        inputs.forEach(i -> {
            if (i instanceof Opened(var watcher)) {
                watcher.end(consensus.stopping());
            }
        });
    }

    /// What was lost cannot be told: everybody comes back, and those who ask for it get a snapshot.
    private void startOver(StatusRuntimeException why) {
        LOG.warn("Restarting all watches: error={}", why.getMessage());
        var newcomers = new ArrayList<Input>();
        inputs.drainTo(newcomers);
        newcomers.forEach(this::dequeued);
        watchers.forEach(w -> w.end(why));
        watchers.clear();
        newcomers.forEach(i -> {
            if (i instanceof Opened(var watcher)) {
                watcher.end(why);
            }
        });
        state = consensus.journal().state();
        history.restart(state.revision());
    }

    private void take(Input input) {
        switch (input) {
            case Changed(Change.Advanced(var before, var after, var events, _), var heapBytes) -> {
                // After starting over, the queue may still bring what the present state has already.
                if (after.revision() > state.revision()) {
                    state = after;
                    history.add(new Revision(before, after, events, consensus.leader(), heapBytes));
                }
            }
            case Changed(Change.Restored(var after), var _) -> {
                state = after;
                history.restart(after.revision());
                watchers.stream().filter(w -> w.position() < after.revision()).forEach(w -> w.end(compacted()));
            }
            case Opened(var watcher) -> admit(watcher);
            case Wake() -> {
                // The watchers are served after every input.
            }
        }
    }

    private void admit(Watcher watcher) {
        watchers.removeIf(Watcher::ended);
        if (watchers.size() >= MOST_WATCHERS) {
            watcher.end(Statuses.overloaded(MOST_WATCHERS, "this node has " + MOST_WATCHERS
                    + " watches, which is the maximum; watch through another node"));
            return;
        }
        watchers.add(watcher);
        if (watcher.start() == 0) {
            watcher.beginSnapshot(state.revision(), Differences.all(state, consensus.leader()));
        } else if (watcher.start() <= history.compacted()) {
            watcher.end(compacted());
        }
    }

    private void tick(long nowNanos) {
        watchers.removeIf(Watcher::ended);
        boolean current = consensus.freshness().refresh();
        var round = new WatchRound(consensus, history, watchers.size());
        for (var watcher : watchers) {
            if (!current && !watcher.allowStale()) {
                watcher.end(consensus.notCurrent());
            } else if (watcher.position() < history.compacted()) {
                watcher.end(Statuses.of(ErrorReason.ERROR_REASON_SLOW_CONSUMER,
                        "the watch fell behind this node's history; resume after the last revision that arrived",
                        "revision", Long.toString(state.revision())));
            } else if (watcher.position() > state.revision()) {
                if (watcher.waitedFor(FUTURE, nowNanos)) {
                    watcher.end(Statuses.of(ErrorReason.ERROR_REASON_NODE_BEHIND,
                            "this node has reached revision " + state.revision() + ", and the watch begins at "
                                    + watcher.start() + "; try another node"));
                }
            } else if (round.serve(watcher, nowNanos)) {
                wake();
            }
        }
    }

    private StatusRuntimeException compacted() {
        return Statuses.of(ErrorReason.ERROR_REASON_REVISION_COMPACTED,
                "the history up to revision " + history.compacted()
                        + " has been compacted; watch from 0, which begins with a snapshot",
                "compact_revision", Long.toString(history.compacted()), "current_revision",
                Long.toString(state.revision()));
    }
}
