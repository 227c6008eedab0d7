package io.fci.node.preflight;

import io.fci.consensus.Journal;
import io.fci.consensus.ReportSender;
import io.fci.core.preflight.Candidacy;
import io.fci.core.state.EventCode;
import io.fci.core.state.Need;
import io.fci.core.state.NodeName;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/// Looks all the time whether this machine has what the groups need that may come to it, and tells the cluster what it lacks, as
/// [Candidacy] decides it. Nothing waits for it. One thread of its own.
public final class Inspection implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    /// Several groups are changed at once, and their starts go first.
    private static final Duration DEBOUNCE = Duration.ofMillis(20);
    /// After these there may be something else to look for.
    private static final Set<EventCode> NEWS = Set.of(EventCode.GROUP_CREATED, EventCode.GROUP_UPDATED,
            EventCode.GROUP_RENAMED, EventCode.NODE_UP,
            EventCode.LEVEL_RAISED);

    private final Journal journal;
    private final Stock stock;
    private final Clock clock;
    private final Candidacy candidacy;
    private final Queue<Need> doubted = new ConcurrentLinkedQueue<>();
    private final BackgroundTask task;

    /// @param fatal ends the process: groups would go to where they cannot run
    public Inspection(NodeName self, Journal journal, Stock stock, Clock clock, Consumer<Throwable> fatal) {
        this.journal = journal;
        this.stock = stock;
        this.clock = clock;
        this.candidacy = new Candidacy(self);
        this.task = new BackgroundTask("inspection", fatal).wakeOn(journal.changes(change -> change.includes(NEWS)))
                .debounced(() -> DEBOUNCE);
        stock.follow(need -> {
            doubted.add(need);
            task.wake();
        });
    }

    /// Only once the node has caught up with the log. In an older state, another node may own a group that runs here,
    /// whose ports would then seem to be taken by another program.
    public void start() {
        task.start(Duration.ZERO, this::step);
    }

    private Duration step() throws InterruptedException {
        for (var need = doubted.poll(); need != null; need = doubted.poll()) {
            candidacy.doubt(need);
        }
        candidacy.questions(journal.state(), clock.monotonicNanos() / 1_000_000).forEach(this::ask);
        var news = candidacy.news(journal.state());
        // Waits for the decisions, so that nothing is reported twice. There may be more than is reported at once.
        return !news.isEmpty() && ReportSender.commit(journal, news) == ReportSender.Result.ACCEPTED
                ? DEBOUNCE
                : INTERVAL;
    }

    private void ask(Need need) {
        stock.look(need, lack -> candidacy.answered(need, lack));
    }

    @Override
    public void close() {
        task.close();
    }
}
