package io.fci.resource.logs;

import java.util.Optional;

/// A place in what a resource printed on this node. It stays true when the file is cut afterwards.
///
/// @param offset in the file as it was then
/// @param cut when the file had been cut last, in milliseconds by its disk's clock; 0: never
record Place(long offset, long cut) {
    /// Before everything that is kept.
    static final Place FIRST = new Place(0, -1);

    /// As other nodes and callers keep it.
    String text() {
        return offset + "." + cut;
    }

    /// Empty: nobody was told such a place.
    static Optional<Place> parse(String text) {
        if (!text.matches("[0-9]{1,18}\\.[0-9]{1,18}")) {
            return Optional.empty();
        }
        int dot = text.indexOf('.');
        return Optional.of(new Place(Long.parseLong(text.substring(0, dot)), Long.parseLong(text.substring(dot + 1))));
    }
}
