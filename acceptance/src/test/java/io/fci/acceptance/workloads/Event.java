package io.fci.acceptance.workloads;

import java.time.Duration;

/// What happens to a service.
enum Event {
    // These affect only the owner.
    CRASH, MOVE, PARTITION, PAUSED_OWNER,
    // Common pauses: the network of all nodes stops, so that none can take over.
    PAUSE_2, PAUSE_2_STORAGE, PAUSE_20, PAUSE_20_STORAGE, PAUSE_40, PAUSE_40_STORAGE;

    /// Zero for an event that affects only the owner.
    Duration commonPause() {
        return Duration.ofSeconds(switch (this) {
            case CRASH, MOVE, PARTITION, PAUSED_OWNER -> 0;
            case PAUSE_2, PAUSE_2_STORAGE -> 2;
            case PAUSE_20, PAUSE_20_STORAGE -> 20;
            case PAUSE_40, PAUSE_40_STORAGE -> 40;
        });
    }
}
