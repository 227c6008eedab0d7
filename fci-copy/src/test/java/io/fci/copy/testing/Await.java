package io.fci.copy.testing;

import io.fci.testing.TestTimeouts;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.function.Executable;

/// Waits for a condition, with a deadline.
public final class Await {
    public static final Duration LIMIT = TestTimeouts.scaled(Duration.ofSeconds(45));
    private static final long POLL_MILLIS = 10;
    private static final ScopedValue<Duration> EXTENDED_LIMIT = ScopedValue.newInstance();

    private Await() {}

    /// Runs an action that the harness itself slows down.
    public static void withLimit(Duration limit, Executable action) throws Throwable {
        ScopedValue.where(EXTENDED_LIMIT, limit).call(() -> {
            action.execute();
            return null;
        });
    }

    public static <T> T value(String what, Callable<Optional<T>> probe) throws Exception {
        var limit = EXTENDED_LIMIT.orElse(LIMIT);
        long start = System.nanoTime();
        var value = probe.call();
        for (; value.isEmpty(); value = probe.call()) {
            if (System.nanoTime() - start > limit.toNanos()) {
                throw new AssertionError("not within " + limit.toSeconds() + " s: " + what);
            }
            Thread.sleep(POLL_MILLIS);
        }
        return value.get();
    }

    public static void until(String what, Callable<Boolean> condition) throws Exception {
        value(what, () -> Optional.of(condition.call()).filter(holds -> holds));
    }
}
