package io.fci.core;

import io.fci.core.reconcile.Deed;
import java.util.List;
import java.util.stream.Stream;

final class Deeds {
    private Deeds() {}

    /// Lists the starts of each opening after it, for a test that ends every step by itself.
    static List<Deed> separately(List<Deed> deeds) {
        return deeds.stream().flatMap(deed -> deed instanceof Deed.Open open
                ? Stream.<Deed>concat(Stream.of(open), open.starts().stream())
                : Stream.of(deed)).toList();
    }
}
