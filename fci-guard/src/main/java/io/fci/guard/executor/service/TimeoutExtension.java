package io.fci.guard.executor.service;

import java.math.BigInteger;

/// The time until which a program has asked not to be timed out, with the meaning of `EXTEND_TIMEOUT_USEC` in
/// `sd_notify(3)`: a request counts from its arrival and never shortens an earlier one. Thread-safe.
final class TimeoutExtension {
    private static final BigInteger INFINITY = BigInteger.TWO.pow(64).subtract(BigInteger.ONE);
    /// Ten years, so that deadlines in nanoseconds cannot overflow.
    private static final BigInteger MAX_MICROS = BigInteger.valueOf(3_650 * 86_400_000_000L);

    private long until = Long.MIN_VALUE;

    /// Like systemd, ignores infinity and anything that is not a number.
    synchronized void request(String micros, long now) {
        if (micros.matches("[0-9]{1,20}") && new BigInteger(micros).compareTo(INFINITY) < 0) {
            until = Math.max(until, now + new BigInteger(micros).min(MAX_MICROS).longValue() * 1_000);
        }
    }

    /// The phase that was extended is over.
    synchronized void reset() {
        until = Long.MIN_VALUE;
    }

    /// Whether a request has arrived since the last reset, even if it has expired.
    synchronized boolean isRequested() {
        return until != Long.MIN_VALUE;
    }

    synchronized long remainingMillis(long now) {
        return until > now ? Math.ceilDiv(until - now, 1_000_000) : 0;
    }
}
