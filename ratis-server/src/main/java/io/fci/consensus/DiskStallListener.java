package io.fci.consensus;

import java.time.Duration;

/// Hears of a stall of the disk that holds this node's log. Called by one thread at a time, and must not block.
public interface DiskStallListener {
    DiskStallListener NONE = new DiskStallListener() {
    };

    /// A write has not completed for seconds. The other nodes may be no better off.
    default void stalled() {}

    /// The stall continues, and the other nodes commit without this one. Repeated until [#recovered].
    default void stalledAlone(String why) {}

    /// @param duration a lower bound
    /// @param alone whether [#stalledAlone] was called
    default void recovered(Duration duration, String directory, boolean alone) {}
}
