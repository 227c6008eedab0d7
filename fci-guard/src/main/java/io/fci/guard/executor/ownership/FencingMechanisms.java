package io.fci.guard.executor.ownership;

import java.util.function.Consumer;

/// What protects this node when the guard cannot stop a group.
///
/// @param selfFence ends the guard or resets the machine, and does not return
/// @param reboots whether `selfFence` resets the machine, and so stops what survives a kill
/// @param launcher whether a launcher enforces the deadline if the guard hangs
/// @param watchdog whether a watchdog resets the machine when the lease expires
public record FencingMechanisms(Consumer<String> selfFence, boolean reboots, boolean launcher, boolean watchdog) {
    /// For an executor that serves no lease thread.
    public static final FencingMechanisms NONE = new FencingMechanisms(reason -> {
        throw new IllegalStateException(reason);
    }, false, false, false);
}
