package io.fci.reference;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

/// Replaces `{Class.CONSTANT}` by its value, and `{Class.CONSTANT bytes}` by its value in a binary unit.
final class LimitValues {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\w+)\\.([A-Z_]+)( bytes)?}");

    private LimitValues() {}

    static String fill(String template) {
        return PLACEHOLDER.matcher(template).replaceAll(found -> switch (value(found.group(1), found.group(2))) {
            case Duration time -> time.toSeconds() + " s";
            case Number number when found.group(3) != null -> bytes(number.longValue());
            case Number number -> String.format(Locale.ROOT, "%,d", number.longValue());
            default -> throw new IllegalArgumentException(found.group() + " is no number and no duration");
        });
    }

    private static String bytes(long bytes) {
        if (bytes % (1 << 20) == 0) {
            return (bytes >> 20) + " MiB";
        }
        return bytes % (1 << 10) == 0 ? (bytes >> 10) + " KiB" : String.format(Locale.ROOT, "%,d bytes", bytes);
    }

    private static Object value(String type, String constant) {
        try {
            var field = Class.forName(SourceTables.className(type)).getDeclaredField(constant);
            field.setAccessible(true);
            return field.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("no constant " + type + "." + constant, e);
        }
    }
}
