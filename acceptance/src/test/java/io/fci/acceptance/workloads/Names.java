package io.fci.acceptance.workloads;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// Services and events as the options and the table name them.
final class Names {
    private Names() {}

    static String of(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// @param names separated by commas; empty selects all
    static <T extends Enum<T>> List<T> select(Class<T> type, String names) {
        var all = List.of(type.getEnumConstants());
        if (names.isEmpty()) {
            return all;
        }
        return Arrays.stream(names.split(",", -1)).map(name -> find(all, name)).toList();
    }

    private static <T extends Enum<T>> T find(List<T> all, String name) {
        return all.stream().filter(value -> of(value).equals(name)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown name '" + name + "'; choose from " + all.stream().map(Names::of).toList()));
    }
}
