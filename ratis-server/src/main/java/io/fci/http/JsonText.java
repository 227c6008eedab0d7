package io.fci.http;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;

/// Writes JSON without reflection. Like protobuf's JSON mapping, it omits fields that are empty or false.
final class JsonText {
    private final StringBuilder text = new StringBuilder();
    private boolean needsComma;

    /// @param bracket `{` or `[`
    JsonText open(char bracket) {
        separate();
        text.append(bracket);
        return this;
    }

    JsonText close(char bracket) {
        text.append(bracket);
        needsComma = true;
        return this;
    }

    /// The next value belongs to this field.
    JsonText name(String name) {
        string(name);
        text.append(':');
        needsComma = false;
        return this;
    }

    JsonText field(String name, String value) {
        return value.isEmpty() ? this : name(name).string(value);
    }

    JsonText field(String name, boolean value) {
        return value ? name(name).literal(true) : this;
    }

    JsonText strings(String name, List<String> values) {
        if (!values.isEmpty()) {
            name(name).open('[');
            values.forEach(this::string);
            close(']');
        }
        return this;
    }

    /// @param fields writes the fields of one item
    <T> JsonText objects(String name, List<T> items, Consumer<T> fields) {
        if (!items.isEmpty()) {
            name(name).open('[');
            for (var item : items) {
                open('{');
                fields.accept(item);
                close('}');
            }
            close(']');
        }
        return this;
    }

    /// @param value a number or a boolean
    JsonText literal(Object value) {
        separate();
        text.append(value);
        needsComma = true;
        return this;
    }

    JsonText string(String value) {
        separate();
        text.append('"');
        int plain = 0;
        while (plain < value.length() && !needsEscape(value.charAt(plain))) {
            plain++;
        }
        text.append(value.substring(0, plain));
        for (int i = plain; i < value.length(); i++) {
            char next = value.charAt(i);
            if (needsEscape(next)) {
                text.append("\\u").append(HexFormat.of().toHexDigits(next));
            } else {
                text.append(next);
            }
        }
        text.append('"');
        needsComma = true;
        return this;
    }

    int length() {
        return text.length();
    }

    /// Removes and returns what has been written so far.
    byte[] take() {
        var bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        text.setLength(0);
        return bytes;
    }

    private static boolean needsEscape(char character) {
        return character < ' ' || character == '"' || character == '\\';
    }

    private void separate() {
        if (needsComma) {
            text.append(',');
        }
        needsComma = false;
    }
}
