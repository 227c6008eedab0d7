package io.fci.guard.log;

import java.util.List;

/// One log line before it is formatted.
///
/// @param fields keys and values, alternating
public record LogEntry(Level level, long epochMillis, String message, List<Object> fields) {
    /// journald splits a line at 48 KiB and reads a priority from the start of each part.
    static final int MAX_VALUE_CHARS = 2_000;

    /// Returns `message: key=value key="another value"`, always on one line.
    @Override
    public String toString() {
        var line = new StringBuilder(message);
        for (int i = 0; i + 1 < fields.size(); i += 2) {
            line.append(i == 0 ? ": " : " ").append(fields.get(i)).append('=');
            appendValue(line, String.valueOf(fields.get(i + 1)));
        }
        return line.toString();
    }

    private static void appendValue(StringBuilder line, String value) {
        int start = line.length();
        boolean quote = value.isEmpty();
        int next = 0;
        for (; next < value.length() && line.length() - start < MAX_VALUE_CHARS; next++) {
            char c = value.charAt(next);
            int before = line.length();
            appendEscaped(line, c);
            quote |= c == ' ' || c == '=' || line.length() > before + 1;
        }
        if (next < value.length()) {
            line.append("...");
        }
        if (quote) {
            line.insert(start, '"').append('"');
        }
    }

    private static void appendEscaped(StringBuilder line, char c) {
        switch (c) {
            case '"', '\\' -> line.append('\\').append(c);
            case '\n' -> line.append("\\n");
            case '\r' -> line.append("\\r");
            case '\t' -> line.append("\\t");
            default -> {
                int type = Character.getType(c);
                if (type == Character.CONTROL || type == Character.LINE_SEPARATOR
                        || type == Character.PARAGRAPH_SEPARATOR) {
                    line.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
                } else {
                    line.append(c);
                }
            }
        }
    }
}
