package io.fci.server;

import java.util.HexFormat;

/// Splits a log message into lines that cannot be mistaken for other messages, whatever text the message quotes.
final class LogLines {
    /// journald splits lines at 48 KiB and reads a new priority from the remainder. A character takes at most 3 bytes.
    static final int MAX_LINE_CHARS = 8_000;
    private static final String CONTINUATION = "  | ";

    private LogLines() {}

    /// @param prefix begins every line
    /// @return lines that each end with a newline; all but the first are marked as continuations
    static String of(String prefix, String message) {
        var out = new StringBuilder(prefix);
        var text = message.stripTrailing();
        int lineStart = 0;
        for (int i = 0; i < text.length();) {
            int character = text.codePointAt(i);
            i += Character.charCount(character);
            if (character == '\n' || out.length() - lineStart >= MAX_LINE_CHARS) {
                lineStart = out.append('\n').length();
                out.append(prefix).append(CONTINUATION);
            }
            if (character != '\n') {
                append(out, character);
            }
        }
        return out.append('\n').toString();
    }

    /// journald ends a line at NUL and CR, and a terminal obeys escape sequences.
    private static void append(StringBuilder out, int character) {
        int type = Character.getType(character);
        if ((type == Character.CONTROL && character != '\t') || type == Character.LINE_SEPARATOR
                || type == Character.PARAGRAPH_SEPARATOR) {
            out.append("\\u").append(HexFormat.of().toHexDigits((char) character));
        } else {
            out.appendCodePoint(character);
        }
    }
}
