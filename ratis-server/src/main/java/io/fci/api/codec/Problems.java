package io.fci.api.codec;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// What becomes of a value that cannot be read: the first one ends the reading, or all of them are noted and the rest is read
/// with something else in their places.
final class Problems {
    private final boolean notes;
    private final List<Malformed> noted = new ArrayList<>();

    private Problems(boolean notes) {
        this.notes = notes;
    }

    static Problems firstEnds() {
        return new Problems(false);
    }

    static Problems noted() {
        return new Problems(true);
    }

    /// @param instead when it is noted that the value cannot be read
    <T> T or(T instead, Supplier<T> value) {
        try {
            return value.get();
        } catch (Malformed malformed) {
            if (!notes) {
                throw malformed;
            }
            noted.add(malformed);
            return instead;
        }
    }

    List<Malformed> all() {
        return List.copyOf(noted);
    }
}
