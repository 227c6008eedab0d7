package io.fci.guard.log;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AsyncLogTest {
    private final BlockingQueue<LogEntry> written = new LinkedBlockingQueue<>();

    private LogEntry next() throws InterruptedException {
        return written.poll(scaled(20), TimeUnit.SECONDS);
    }

    @Test
    void entriesBelowTheThresholdAreFiltered() throws InterruptedException {
        var log = new AsyncLog(Level.WARN, written::add);
        log.info("First");
        log.warn("Second");
        log.error("Third");
        assertThat(next()).hasToString("Second");
        assertThat(next()).hasToString("Third");
    }

    @Test
    void aBlockedReaderCostsEntriesAndNeverBlocksTheCaller() throws InterruptedException {
        var reader = new Semaphore(0);
        var log = new AsyncLog(Level.INFO, entry -> {
            written.add(entry);
            reader.acquireUninterruptibly();
        });
        log.info("Blocks the writer");
        assertThat(next()).hasToString("Blocks the writer");
        for (int i = 0; i < AsyncLog.CAPACITY + 5; i++) {
            log.info("Queued");
        }
        reader.release(2 * AsyncLog.CAPACITY);
        assertThat(next()).hasToString("Log queue overflowed: dropped=5");
        assertThat(next()).hasToString("Queued");
    }
}
