package io.fci.api.codec;

import io.fci.core.state.Names;
import io.fci.core.state.StopSignals;
import java.util.Locale;

/// Reads signals that may ask a process to stop, by name or number.
final class Signals {
    private Signals() {}

    static int number(String field, String text) {
        var name = text.toUpperCase(Locale.ROOT);
        var number = StopSignals.NUMBERS.get(name.startsWith("SIG") ? name.substring(3) : name);
        if (number != null) {
            return number;
        }
        if (text.matches("[0-9]{1,2}") && StopSignals.NUMBERS.containsValue(Integer.parseInt(text))) {
            return Integer.parseInt(text);
        }
        throw Malformed.field(field, "stop signal '" + Names.abbreviate(text) + "' is not known; use one of SIG"
                + String.join(", SIG", StopSignals.NUMBERS.keySet()));
    }
}
