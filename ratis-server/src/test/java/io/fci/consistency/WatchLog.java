package io.fci.consistency;

import java.util.List;
import java.util.function.Predicate;

/// Everything that one watch delivered, in order, up to the end of the run.
///
/// @param selects which groups it asked for
record WatchLog(String watcher, Predicate<GroupVersion> selects, List<Delivery> deliveries) {
    sealed interface Delivery {
        long revision();
    }

    record Put(long revision, String name, GroupVersion group) implements Delivery {}

    record Deleted(long revision, String name) implements Delivery {}

    /// Ends a snapshot.
    record Synced(long revision) implements Delivery {}
}
