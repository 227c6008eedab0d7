package io.fci.consistency;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// What a client asks for.
sealed interface ApiRequest {
    /// The groups that it reads or writes. Empty: all.
    List<String> names();

    /// The etag that a client read together with this version.
    record Etag(String value, GroupVersion of) {
        @Override
        public String toString() {
            return "etag '" + value + "' of " + of;
        }
    }

    sealed interface Write extends ApiRequest {
        String name();

        default Optional<Etag> etag() {
            return Optional.empty();
        }

        @Override
        default List<String> names() {
            return List.of(name());
        }
    }

    record Create(String name, String description, Map<String, String> labels) implements Write {}

    /// An update without a mask.
    record Replace(String name, String description, Map<String, String> labels, Optional<Etag> etag) implements Write {}

    /// An update with the mask `labels.KEY` and no etag. An empty value removes the label.
    record Label(String name, String key, Optional<String> value) implements Write {}

    record Rename(String name, String to, Optional<Etag> etag) implements Write {
        @Override
        public List<String> names() {
            return List.of(name, to);
        }
    }

    record Delete(String name, Optional<Etag> etag) implements Write {}

    record Get(String name) implements ApiRequest {
        @Override
        public List<String> names() {
            return List.of(name);
        }
    }

    record ListAll() implements ApiRequest {
        @Override
        public List<String> names() {
            return List.of();
        }
    }
}
