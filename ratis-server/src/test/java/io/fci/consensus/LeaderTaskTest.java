package io.fci.consensus;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.NodeName;
import io.fci.time.BackgroundTask;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaderTaskTest {
    private static final long TIMEOUT_SECONDS = 30;

    private final FakeJournal journal = new FakeJournal(new NodeName("n1"));
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final Semaphore polls = new Semaphore(0);
    private final Semaphore steps = new Semaphore(0);

    @Test
    void aFollowerRunsNoStepUntilItLeads() throws InterruptedException {
        journal.lead(false);
        try (var task = new LeaderTask("test", journal, _ -> hasWork(), failure::complete)) {
            task.start(() -> {
                steps.release();
                return BackgroundTask.UNTIL_WOKEN;
            });
            assertThat(polls.tryAcquire(4, TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(steps.availablePermits()).isZero();

            journal.lead(true);

            assertThat(steps.tryAcquire(scaled(TIMEOUT_SECONDS), TimeUnit.SECONDS)).isTrue();
        }
        assertThat(failure).isNotDone();
    }

    private boolean hasWork() {
        polls.release();
        return true;
    }
}
