package io.fci.node;

import io.fci.consensus.Journal;
import io.fci.consensus.ReportSender;
import io.fci.core.command.Command;
import io.fci.core.state.Feature;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.time.Clock;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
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
                while (Feature.SUSPENSION.isIn(journal.state())
                        && ReportSender.commit(journal, List.of(report)) == ReportSender.Result.UNDECIDED) {
                    Thread.sleep(RETRY_MILLIS);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Suspension reports stopped");
        }
    }

    @Override
    public void close() {
        loop.interrupt();
    }
}
