package io.fci.http;

import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;

/// Writes JSON without reflection. Like protobuf's JSON mapping, it omits fields that are empty or false.
final class JsonText {
    private final StringWriter text = new StringWriter();
    private final JsonWriter json = new JsonWriter(text);

    private interface Token {
        void write() throws IOException;
    }

    /// @param bracket `{` or `[`
    JsonText open(char bracket) {
        return write(bracket == '{' ? json::beginObject : json::beginArray);
    }

    JsonText close(char bracket) {
        return write(bracket == '}' ? json::endObject : json::endArray);
    }

    /// The next value belongs to this field.
    JsonText name(String name) {
        return write(() -> json.name(name));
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
        return write(() -> json.jsonValue(value.toString()));
    }

    JsonText string(String value) {
        return write(() -> json.value(value));
    }

    int length() {
        return text.getBuffer().length();
    }

    /// Removes and returns what has been written so far.
    byte[] take() {
        var bytes = text.toString().getBytes(StandardCharsets.UTF_8);
        text.getBuffer().setLength(0);
        return bytes;
    }

    private JsonText write(Token token) {
        try {
            token.write();
        } catch (IOException e) {
            throw new UncheckedIOException("a StringWriter does not fail", e);
        }
        return this;
    }
}
