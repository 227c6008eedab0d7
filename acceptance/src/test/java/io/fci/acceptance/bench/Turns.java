package io.fci.acceptance.bench;

import java.util.List;

/// The order in which the sides of a comparison are measured.
final class Turns {
    private Turns() {}

    /// Every second round is reversed, so that neither warming up nor a drift in the machine's speed favours a side.
    static <T> List<T> inRound(int round, List<T> sides) {
        return round % 2 == 0 ? sides : sides.reversed();
    }
}
