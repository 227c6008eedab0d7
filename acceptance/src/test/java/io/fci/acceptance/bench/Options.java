package io.fci.acceptance.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The `--name value` pairs of a command line. A mistake in them is an [IllegalArgumentException].
final class Options {
    private final Map<String, String> given = new LinkedHashMap<>();
    private final Set<String> known = new LinkedHashSet<>();

    Options(List<String> words) {
        for (int i = 0; i < words.size(); i += 2) {
            given.put(words.get(i), i + 1 < words.size() ? words.get(i + 1) : "");
        }
    }

    int number(String name, int otherwise) {
        return value(name).map(word -> positive(name, word)).orElse(otherwise);
    }

    Duration secondsOrZero(String name, int otherwise) {
        return value(name).equals(Optional.of("0")) ? Duration.ZERO : seconds(name, otherwise);
    }

    Duration seconds(String name, int otherwise) {
        return Duration.ofSeconds(number(name, otherwise));
    }

    List<Integer> numbers(String name, Integer... otherwise) {
        return value(name).map(list -> Stream.of(list.split(",", -1)).map(word -> positive(name, word)).toList())
                .orElse(List.of(otherwise));
    }

    /// The first choice is the default.
    String oneOf(String name, String... choices) {
        return value(name).map(word -> among(name, word, choices)).orElse(choices[0]);
    }

    /// All choices are the default.
    List<String> someOf(String name, String... choices) {
        return value(name).map(list -> Stream.of(list.split(",", -1)).map(word -> among(name, word, choices)).toList())
                .orElse(List.of(choices));
    }

    void refuseUnknown() {
        for (var name : given.keySet()) {
            if (!known.contains(name)) {
                throw new IllegalArgumentException(
                        "unknown option '" + name + "' (" + String.join(" ", known) + " --no-build)");
            }
        }
    }

    Optional<String> value(String name) {
        known.add(name);
        return Optional.ofNullable(given.get(name));
    }

    private static int positive(String name, String word) {
        if (!word.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException(name + " needs a positive number, not '" + word + "'");
        }
        return Integer.parseInt(word);
    }

    private static String among(String name, String word, String... choices) {
        if (!List.of(choices).contains(word)) {
            throw new IllegalArgumentException(name + " takes " + String.join(", ", choices) + ", not '" + word + "'");
        }
        return word;
    }
}
