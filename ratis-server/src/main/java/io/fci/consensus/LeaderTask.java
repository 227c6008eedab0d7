package io.fci.consensus;

import io.fci.core.state.State;
import io.fci.time.BackgroundTask;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Repeats a step while the state has work and this node leads. Without work it sleeps until the state changes.
public final class LeaderTask implements AutoCloseable {
    /// An election changes no state, so a follower has to poll its role while there is work.
    private static final Duration ROLE_INTERVAL = Duration.ofMillis(100);

    private final Journal journal;
    private final Predicate<State> hasWork;
    private final BackgroundTask task;

    /// @param hasWork also runs on the thread that applies the log
    /// @param fatal receives the exception of a step, which ends the task
    public LeaderTask(String name, Journal journal, Predicate<State> hasWork, Consumer<Throwable> fatal) {
        this.journal = journal;
        this.hasWork = hasWork;
        this.task = new BackgroundTask(name, fatal);
    }

    /// A change of the state ends the wait that the step returns.
    public void start(BackgroundTask.Step step) {
        task.wakeOn(journal.changes(change -> hasWork.test(change.after()))).start(Duration.ZERO, () -> {
            if (!hasWork.test(journal.state())) {
                return BackgroundTask.UNTIL_WOKEN;
            }
            return journal.leads() ? step.run() : ROLE_INTERVAL;
        });
    }

    @Override
    public void close() {
        task.close();
    }
}
