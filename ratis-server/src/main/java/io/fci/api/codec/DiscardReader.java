package io.fci.api.codec;

import io.fci.core.state.LocalState;
import io.fci.core.state.Names;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the field `discard` of a request or a definition.
public final class DiscardReader {
    private DiscardReader() {}

    public static SortedSet<LocalState.Kind> read(String field, List<?> keys) {
        return keys.stream().map(key -> Stream.of(LocalState.Kind.values()).filter(kind -> kind.key().equals(key))
                .findFirst()
                .orElseThrow(() -> Malformed.field(field, "'" + Names.abbreviate(key.toString())
                        + "' cannot be discarded; use " + Stream.of(LocalState.Kind.values()).map(LocalState.Kind::key)
                                .collect(Collectors.joining(", ")))))
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
