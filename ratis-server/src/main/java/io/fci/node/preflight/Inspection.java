package io.fci.node.preflight;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.preflight.Candidacy;
import io.fci.core.state.EventCode;
import io.fci.core.state.Need;
import io.fci.core.state.NodeName;
import io.fci.time.Clock;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks all the time whether this machine has what the groups need that may come to it, and tells the cluster what it lacks, as
/// [Candidacy] decides it. Nothing waits for it. One thread of its own.
public final class Inspection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Inspection.class);
    private static final long PAUSE_MILLIS = 1_000;
    /// Several groups are changed at once, and their starts go first.
    private static final long QUIET_MILLIS = 20;
    private static final long DECISION_SECONDS = 10;
    /// After these there may be something else to look for.
    private static final Set<EventCode> NEWS = Set.of(EventCode.GROUP_CREATED, EventCode.GROUP_UPDATED,
            EventCode.GROUP_RENAMED, EventCode.NODE_UP,
            EventCode.LEVEL_RAISED);

    private final Journal journal;
    private final Stock stock;
    private final Clock clock;
    private final Candidacy candidacy;
    private final Semaphore changed = new Semaphore(0);
    private final Queue<Need> doubted = new ConcurrentLinkedQueue<>();
    private final Journal.Subscription subscription;
    private final Thread loop;

    /// @param fatal ends the process: groups would go to where they cannot run
    public Inspection(NodeName self, Journal journal, Stock stock, Clock clock, Consumer<Throwable> fatal) {
        this.journal = journal;
        this.stock = stock;
        this.clock = clock;
        this.candidacy = new Candidacy(self);
        this.subscription = journal.follow(change -> {
            if (!(change instanceof Change.Advanced advanced)
                    || advanced.events().stream().anyMatch(event -> NEWS.stream().anyMatch(event::is))) {
                changed.release();
            }
        });
        stock.follow(need -> {
            doubted.add(need);
            changed.release();
        });
        this.loop = Thread.ofVirtual().name("inspection")
                .uncaughtExceptionHandler((thread, why) -> fatal.accept(why))
                .start(this::run);
    }

    private void run() {
        try {
            while (true) {
                if (changed.tryAcquire(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    Thread.sleep(QUIET_MILLIS);
                    changed.drainPermits();
                }
                for (var need = doubted.poll(); need != null; need = doubted.poll()) {
                    candidacy.doubt(need);
                }
                candidacy.questions(journal.state(), clock.monotonicNanos() / 1_000_000).forEach(this::ask);
                tell(candidacy.news(journal.state()));
            }
        } catch (InterruptedException e) {
            LOG.debug("Prerequisite checks stopped");
        }
    }

    private void ask(Need need) {
        stock.look(need, lack -> candidacy.answered(need, lack));
    }

    /// Waits until it is decided, so that nothing is said twice.
    private void tell(List<Command.ReportLacks> news) throws InterruptedException {
        var decisions = news.stream().map(report -> journal.propose(Proposal.of(report))).toList();
        boolean all = !news.isEmpty();
        for (var decision : decisions) {
            all &= accepted(decision);
        }
        if (all) {
            // There may be more to tell than is told at once.
            changed.release();
        }
    }

    private static boolean accepted(CompletableFuture<Outcome> decision) throws InterruptedException {
        try {
            if (decision.get(DECISION_SECONDS, TimeUnit.SECONDS) instanceof Outcome.Refused(var refusal)) {
                LOG.debug("Prerequisite report rejected: reason={}", refusal.message());
                return false;
            }
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Prerequisite report not committed: error={}", e.getMessage());
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        subscription.close();
        loop.interrupt();
        loop.join(1_000);
    }
}
