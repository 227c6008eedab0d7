package io.fci.consensus.ratis.leader;

import io.fci.consensus.ratis.statemachine.Replica;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.time.BackgroundTask;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/// Tells the duties whether this node leads, on a thread of their own: Ratis tells it while it holds its lock. What is kept
/// is only the newest term, so nothing queues up however long the duties take.
public final class Duties implements Replica.Watcher {
    private static final Duration VISIBILITY_INTERVAL = Duration.ofMillis(10);

    private final LeaderDuties duties;
    private final BooleanSupplier leads;
    private final Fatal fatal;
    private final BackgroundTask task;
    private volatile OptionalLong wanted = OptionalLong.empty();

    // Only by the thread.
    private OptionalLong told = OptionalLong.empty();

    /// @param leads the journal's answer, which the duties rely on
    public Duties(LeaderDuties duties, BooleanSupplier leads, Fatal fatal) {
        this.duties = duties;
        this.leads = leads;
        this.fatal = fatal;
        this.task = new BackgroundTask("leader-duties", fatal::because).onPlatformThread()
                .start(BackgroundTask.UNTIL_WOKEN, this::step);
    }

    @Override
    public void leaderReady(long term) {
        wanted = OptionalLong.of(term);
        task.wake();
    }

    @Override
    public void notLeading() {
        wanted = OptionalLong.empty();
        task.wake();
    }

    private Duration step() {
        var now = wanted;
        // With a slow disk, Ratis wins an election before its start has returned the server to the journal.
        boolean early = now.isPresent() && !now.equals(told) && !leads.getAsBoolean();
        settle(early ? OptionalLong.empty() : now);
        return early ? VISIBILITY_INTERVAL : BackgroundTask.UNTIL_WOKEN;
    }

    private void settle(OptionalLong now) {
        if (now.equals(told)) {
            return;
        }
        try {
            if (told.isPresent()) {
                told = OptionalLong.empty();
                duties.notLeading();
            }
            if (now.isPresent()) {
                told = now;
                duties.leading(now.getAsLong());
            }
        } catch (RuntimeException e) {
            // A leader that does half of its duties looks like one that does all.
            fatal.because(new IllegalStateException("the leader's duties failed: " + e.getMessage(), e));
        }
    }

    public void close() {
        task.close();
    }
}
