package io.fci.cli.output;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Durations as people type and read them.
public final class DurationText {
    private static final Map<String, ChronoUnit> UNITS = new TreeMap<>(Map.of("us|usec", ChronoUnit.MICROS,
            "ms|msec", ChronoUnit.MILLIS, "s|sec|seconds?", ChronoUnit.SECONDS, "m|min|minutes?", ChronoUnit.MINUTES,
            "h|hr|hours?", ChronoUnit.HOURS, "d|days?", ChronoUnit.DAYS, "w|weeks?", ChronoUnit.WEEKS));
    private static final String NUMBER = "[0-9]{1,9}(?:\\.[0-9]{1,9})?";
    private static final Pattern PART = Pattern.compile("(" + NUMBER + ") ?([a-z]+)");
    /// A regular expression, also for JSON Schema.
    public static final String SYNTAX = "(" + NUMBER + " ?(" + String.join("|", UNITS.keySet()) + ") ?){1,7}";

    private DurationText() {}

    /// "500ms", "1.5s", "5min", "1h 30min" or "0". PostgreSQL and systemd disagree about a number without a unit.
    public static Duration parse(String text) {
        if (!text.equals("0") && !text.matches(SYNTAX)) {
            throw new IllegalArgumentException("'" + text + "' is not a duration; write 500ms, 30s, 2m or 1h");
        }
        var millis = PART.matcher(text).results()
                .map(part -> new BigDecimal(part.group(1)).multiply(millisOf(part.group(2))))
                .reduce(BigDecimal.ZERO, BigDecimal::add);
        if (millis.stripTrailingZeros().scale() > 0) {
            throw new IllegalArgumentException("'" + text + "' is not a whole number of milliseconds");
        }
        return Duration.ofMillis(millis.longValueExact());
    }

    private static BigDecimal millisOf(String name) {
        var unit = UNITS.entrySet().stream().filter(each -> name.matches(each.getKey())).findAny().orElseThrow();
        return BigDecimal.valueOf(unit.getValue().getDuration().toNanos(), 6);
    }

    /// In the form that [#parse] reads.
    public static String typed(com.google.protobuf.Duration duration) {
        return duration.getNanos() == 0
                ? duration.getSeconds() + "s"
                : duration.getSeconds() * 1_000 + duration.getNanos() / 1_000_000 + "ms";
    }

    /// Hundredths of a second: what a person can still compare.
    public static String exact(com.google.protobuf.Duration duration) {
        return hundredths(duration.getSeconds() * 100 + Math.floorDiv(duration.getNanos() + 5_000_000, 10_000_000));
    }

    static String hundredths(long count) {
        return BigDecimal.valueOf(count, 2).toPlainString() + "s";
    }

    /// "250 ms": of what is well below a second.
    static String millis(com.google.protobuf.Duration duration) {
        return duration.getSeconds() * 1_000 + duration.getNanos() / 1_000_000 + " ms";
    }

    /// Tenths of a millisecond: what a guard does takes few of them.
    static String tenths(com.google.protobuf.Duration duration) {
        return String.format(Locale.ROOT, "%.1fms", duration.getSeconds() * 1e3 + duration.getNanos() / 1e6);
    }

    /// How long ago, in one unit.
    public static String ago(Duration age) {
        long seconds = Math.max(0, age.toSeconds());
        if (seconds < 120) {
            return seconds + "s";
        }
        if (seconds < 2 * 3_600) {
            return seconds / 60 + "m";
        }
        return seconds < 48 * 3_600 ? seconds / 3_600 + "h" : seconds / 86_400 + "d";
    }
}
