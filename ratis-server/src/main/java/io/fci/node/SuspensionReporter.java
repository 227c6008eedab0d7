package io.fci.node;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.time.Clock;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Proposes each of this node's finished suspensions until the log has decided on it. The log often has no leader yet
/// when a lease resumes.
public final class SuspensionReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SuspensionReporter.class);
    private static final int MAX_WAITING = 64;
    private static final long RETRY_MILLIS = 200;
    private static final long COMMIT_SECONDS = 10;

    private final NodeName self;
    private final Journal journal;
    private final Clock clock;
    private final BlockingQueue<Command.ReportSuspension> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
    private final AtomicLong lastId = new AtomicLong();
    private final Thread loop;

    /// @param fatal ends the process after an internal error
    public SuspensionReporter(NodeName self, Journal journal, Clock clock, Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.clock = clock;
        this.loop = Thread.ofVirtual().name("suspension reports")
                .uncaughtExceptionHandler((_, cause) -> fatal.accept(cause)).start(this::run);
    }

    /// Does not block.
    public void resumed(long incarnation, LossReason reason, long millis, int frozenGroups) {
        // The wall clock keeps the ids of successive daemons apart.
        long id = lastId.accumulateAndGet(clock.wallMillis(), (last, now) -> Math.max(last + 1, now));
        if (!waiting.offer(new Command.ReportSuspension(self, incarnation, id, reason, millis, frozenGroups))) {
            LOG.warn("Suspension not recorded in the history, because {} reports are waiting", MAX_WAITING);
        }
    }

    private void run() {
        try {
            while (true) {
                var report = waiting.take();
                while (Feature.SUSPENSION.isIn(journal.state()) && !decided(report)) {
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Suspension reports stopped");
        }
    }

    private boolean decided(Command report) throws InterruptedException {
        try {
            if (journal.propose(Proposal.of(report)).get(COMMIT_SECONDS,
                    TimeUnit.SECONDS) instanceof Outcome.Refused(var refusal)) {
                LOG.debug("Suspension report rejected: reason={}", refusal.message());
            }
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Suspension report not committed: error={}", e.toString());
            return false;
        }
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
