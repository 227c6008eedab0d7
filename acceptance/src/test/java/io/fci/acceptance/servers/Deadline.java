package io.fci.acceptance.servers;

import static io.fci.acceptance.Eventually.eventually;
import static io.fci.testing.TestTimeouts.scaled;

import java.time.Duration;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// One time limit for several things that happen concurrently, so that the waits for failing ones do not add up.
final class Deadline {
    private static final Duration LIMIT = Duration.ofSeconds(120);

    private final long end = System.nanoTime() + scaled(LIMIT).toNanos();

    <T> T await(String what, Supplier<T> look, Predicate<? super T> good) {
        // The wait scales its timeout again.
        return eventually(what, Duration.ofNanos(Math.max(0, end - System.nanoTime()) / scaled(1)), look, good);
    }
}
