package io.fci.cli.keepalived;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The parameter values of each round of `~SEQ`, `~SEQx` and `~LST`.
final class ConfigLoop {
    private static final Pattern TUPLE = Pattern.compile("\\{([^{}]*)}");

    private ConfigLoop() {}

    /// Lazy, because a sequence may be longer than the expansion budget allows.
    static Stream<Map<String, String>> rounds(ConfigLine line, String kind, String arguments) {
        return kind.equals("LST")
                ? list(line, arguments)
                : sequence(line, items(arguments), kind.equals("SEQx") ? 16 : 10);
    }

    private static Stream<Map<String, String>> sequence(ConfigLine line, List<String> items, int radix) {
        if (items.size() < 2 || items.size() > 4) {
            throw line.malformed("write ~SEQ(NAME, START, STEP, END); START and STEP are optional");
        }
        try {
            long end = Integer.decode(items.getLast());
            long start = items.size() > 2 ? Integer.decode(items.get(1)) : end < 0 ? -1 : 1;
            long step = items.size() > 3 ? Integer.decode(items.get(2)) : end < start ? -1 : 1;
            if (step == 0 || Long.signum(end - start) * step < 0) {
                throw line.malformed("~SEQ never reaches its end with this step");
            }
            return Stream.iterate(start, value -> value + step).limit((end - start) / step + 1)
                    .map(value -> Map.of(items.getFirst(), Long.toString(value, radix)));
        } catch (NumberFormatException e) {
            throw line.malformed("~SEQ needs 32-bit integers");
        }
    }

    private static Stream<Map<String, String>> list(ConfigLine line, String arguments) {
        var tuples = arguments.strip().startsWith("{")
                ? TUPLE.matcher(arguments).results().map(tuple -> items(tuple.group(1))).toList()
                : items(arguments).stream().map(List::of).toList();
        if (tuples.size() < 2 || tuples.stream().anyMatch(tuple -> tuple.size() > tuples.getFirst().size())) {
            throw line.malformed("write ~LST(NAME, VALUE, ...) or ~LST({NAME, NAME}, {VALUE, VALUE}, ...)");
        }
        var names = tuples.getFirst();
        return tuples.stream().skip(1).map(values -> {
            var round = new HashMap<String, String>();
            for (int i = 0; i < names.size(); i++) {
                round.put(names.get(i), i < values.size() ? values.get(i) : "");
            }
            return round;
        });
    }

    private static List<String> items(String text) {
        return Stream.of(text.split(",", -1)).map(String::strip).toList();
    }
}
