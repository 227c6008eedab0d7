package io.fci.consensus.ratis.leader;

import io.fci.consensus.ratis.statemachine.Replica;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.time.BackgroundTask;
import java.util.OptionalLong;

/// Tells the duties whether this node leads, on a thread of their own: Ratis tells it while it holds its lock. What is kept
/// is only the newest term, so nothing queues up however long the duties take.
public final class Duties implements Replica.Watcher {
    private final LeaderDuties duties;
    private final Fatal fatal;
    private final BackgroundTask task;
    private volatile OptionalLong wanted = OptionalLong.empty();

    // Only by the thread.
    private OptionalLong told = OptionalLong.empty();

    public Duties(LeaderDuties duties, Fatal fatal) {
        this.duties = duties;
        this.fatal = fatal;
        this.task = new BackgroundTask("leader-duties", fatal::because).onPlatformThread()
                .every(BackgroundTask.UNTIL_WOKEN, this::settle);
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

    private void settle() {
        var now = wanted;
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
