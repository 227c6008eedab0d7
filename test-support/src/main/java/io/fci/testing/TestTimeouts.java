package io.fci.testing;

import java.time.Duration;

/// Scales the time that tests wait before they give up, for slow or busy machines. A time that the product promises,
/// or the length of an injected fault, must not be scaled.
public final class TestTimeouts {
    private static final String VARIABLE = "FCI_TIMEOUT_SCALE";
    private static final int FACTOR = parseFactor(System.getenv().getOrDefault(VARIABLE, ""));

    private TestTimeouts() {}

    public static Duration scaled(Duration timeout) {
        return timeout.multipliedBy(FACTOR);
    }

    /// The same for a timeout in any unit.
    public static long scaled(long timeout) {
        return Math.multiplyExact(timeout, FACTOR);
    }

    static int parseFactor(String text) {
        if (text.isEmpty()) {
            return 1;
        }
        if (!text.matches("[1-9][0-9]?")) {
            throw new IllegalArgumentException(VARIABLE + " is '" + text + "', expected a whole number from 1 to 99");
        }
        return Integer.parseInt(text);
    }
}
