package io.fci.node;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.placement.Shutdown;
import io.fci.core.state.Feature;
import io.fci.core.state.LegacyText;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import io.fci.transport.guard.Hands;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes this node out of the cluster when its guard was told to end, as [Shutdown] says, and back in when it is there again. Its thread
/// begins with the word of the guard.
public final class Departure implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Departure.class);
    /// `fci reboot` creates it before its drain, and the boot removes it.
    private static final Path REBOOT_PENDING = Path.of("/run/fci-reboot");
    private static final long LOOK_NANOS = 20_000_000;
    private static final long AGAIN_MILLIS = 200;
    /// How long after the start of a shutdown an overtaken request is repeated.
    private static final long REPEAT_MILLIS = 5_000;
    /// A second, for the log to hear that this node's life is over.
    private static final int LAST_LOOKS = 50;
    private static final long DECISION_SECONDS = 10;
    /// Concerns are told at most every five seconds.
    private static final long TELLING_MILLIS = 6_000;
    /// The rest of the time is for what has to be ended by force.
    private static final double PART_FOR_STOPPING = 0.9;
    /// A stop that has failed is retried without end, so a shutdown that makes no progress for this long gives up.
    private static final long STALLED_MILLIS = 60_000;

    private final NodeName self;
    private final Journal journal;
    private final Hands hands;
    private final Monitor monitor;
    private final Clock clock;
    private Optional<CompletableFuture<Outcome>> proposed = Optional.empty();
    private long proposedMillis;
    private boolean proposedKeepGroups;
    private volatile boolean begun;
    private volatile boolean emptied;
    private volatile boolean open = true;

    public Departure(NodeName self, Journal journal, Hands hands, Monitor monitor, Clock clock) {
        this.self = self;
        this.journal = journal;
        this.hands = hands;
        this.monitor = monitor;
        this.clock = clock;
    }

    /// This node has a new life: it takes groups again if nobody but itself said that it should not. Does not block.
    public void back() {
        if (resumesItself()) {
            Thread.ofVirtual().name("back").start(this::comeBack);
        }
    }

    private boolean resumesItself() {
        return isMarked() || (journal.state().node(self).filter(node -> node.pauseState().endsWithReboot()).isPresent()
                && Files.notExists(REBOOT_PENDING));
    }

    private boolean isMarked() {
        var state = journal.state();
        return state.node(self).filter(node -> Shutdown.isMarked(state, node)).isPresent();
    }

    private void comeBack() {
        while (open && !begun && resumesItself()) {
            try {
                journal.propose(Proposal.of(new Command.ResumeNode(self, Command.ResumeNode.Back.STAY)))
                        .get(DECISION_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                LOG.debug("Resume not committed: error={}", e.getMessage());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    /// The guard is to end, within that time.
    public synchronized void begin(Duration within) {
        if (!begun) {
            begun = true;
            LOG.info("Node is shutting down: timeout={}s", within.toSeconds());
            Thread.ofPlatform().daemon().name("departure").start(() -> run(within));
        }
    }

    private void run(Duration within) {
        long told = now();
        monitor.endsAt(told + (long) (within.toMillis() * PART_FOR_STOPPING));
        var stopped = OptionalLong.empty();
        long progressed = told;
        while (open) {
            long now = now();
            if (stopped.isEmpty() && monitor.isBare()) {
                stopped = OptionalLong.of(now);
            }
            var since = stopped.isEmpty() ? stopped : OptionalLong.of(now - stopped.getAsLong());
            var state = journal.state();
            if (isOvertaken(state) && now - told < REPEAT_MILLIS) {
                propose(proposedKeepGroups, now);
                LockSupport.parkNanos(LOOK_NANOS);
                continue;
            }
            var next = Shutdown.next(state, self, now - told, since);
            if (next == Shutdown.Next.END && (isTold() || since.orElse(TELLING_MILLIS) >= TELLING_MILLIS)) {
                LOG.info("Shutdown drain finished");
                finish();
                return;
            }
            if (stopped.isEmpty() ? monitor.isStopping() : Shutdown.isPeerStopping(journal.state(), self)) {
                progressed = now;
            } else if (now - progressed >= STALLED_MILLIS) {
                LOG.warn("Shutdown stalled, so the guard kills the remaining resources: stalled={}s",
                        STALLED_MILLIS / 1_000);
                finish();
                return;
            }
            switch (next) {
                case MARK -> propose(true, now);
                case GIVE_AWAY -> {
                    propose(false, now);
                    monitor.stopAll();
                }
                case STOP -> monitor.stopAll();
                case WAIT, END -> {
                }
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private void finish() {
        emptied = true;
        hands.emptied();
    }

    /// What was ended by force is a concern of this node, and goes on record as such.
    private boolean isTold() {
        return journal.state().node(self).map(node -> node.concerns().containsAll(monitor.notable())).orElse(true);
    }

    /// What was not decided is proposed again.
    private void propose(boolean keepGroups, long now) {
        if (proposed.filter(last -> !last.isDone() || now - proposedMillis < AGAIN_MILLIS).isPresent()) {
            return;
        }
        proposedMillis = now;
        proposedKeepGroups = keepGroups;
        var drain = Command.DrainNode.forShutdown(journal.state(), self, keepGroups);
        proposed = Optional.of(journal.propose(Proposal.of(drain)));
    }

    /// A request in the legacy form that commits after the feature level was raised counts as an operator's pause,
    /// which would outlast the restart.
    private boolean isOvertaken(State state) {
        return proposed.isPresent()
                && state.node(self).filter(node -> LegacyText.isShutdown(node) && !Shutdown.isMarked(state, node))
                        .isPresent();
    }

    /// Until the mark is a typed field, this node may be rolled back to a release that does not know it, and would then
    /// take no groups for ever. That it is down keeps groups away as well.
    private void takeMarkOff() {
        CompletableFuture<?> told = CompletableFuture.completedFuture(null);
        for (int looks = 0; looks < LAST_LOOKS && isMarked(); looks++) {
            var state = journal.state();
            if (Feature.TYPED_NODE_STATUS.isIn(state)) {
                return;
            }
            if (told.isDone() && state.node(self).filter(Node::isUp).isEmpty()) {
                told = journal.propose(Proposal.of(new Command.ResumeNode(self, Command.ResumeNode.Back.STAY)));
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private long now() {
        return clock.monotonicNanos() / 1_000_000;
    }

    @Override
    public void close() {
        if (emptied) {
            takeMarkOff();
        }
        open = false;
    }
}
