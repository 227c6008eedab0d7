package io.fci.core.rules;

import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/// What a new specification does to what runs. Decided before anything is changed: whether it is refused, what follows and what is
/// told all come from this one value.
sealed interface UpdateEffect {
    /// Nothing runs, or nothing of it is another thing.
    record None() implements UpdateEffect {}

    /// Made while everything else runs on.
    ///
    /// @param started resources that are new, or that did not serve and start as what they are now
    /// @param removed resources that did not serve and are not there any more
    record AtOnce(SortedSet<ResourceName> started, SortedSet<ResourceName> removed) implements UpdateEffect {
        public AtOnce {
            started = Sorted.copyOf(started);
            removed = Sorted.copyOf(removed);
        }
    }

    /// Made where the group runs, and only what cannot go on stops.
    ///
    /// @param restarted resources that stop and start again
    /// @param started resources that start beside them
    /// @param removed resources that are not there any more
    record Part(SortedSet<ResourceName> restarted, SortedSet<ResourceName> started, SortedSet<ResourceName> removed)
            implements
                UpdateEffect {
        public Part {
            restarted = Sorted.copyOf(restarted);
            started = Sorted.copyOf(started);
            removed = Sorted.copyOf(removed);
        }
    }

    /// Some of what runs becomes another thing when it is started next.
    record Deferred(SortedSet<ResourceName> later) implements UpdateEffect {
        public Deferred {
            later = Sorted.copyOf(later);
        }
    }

    /// The group stops on its node and starts there again.
    record Restart() implements UpdateEffect {}

    /// It has to leave its node.
    record Move() implements UpdateEffect {}

    /// @param former what runs on as it was
    static UpdateEffect later(SortedMap<ResourceName, ResourceSpec> former) {
        return former.isEmpty() ? new None() : new Deferred(new TreeSet<>(former.keySet()));
    }

    /// Whether clients notice it.
    default boolean disrupts() {
        return switch (this) {
            case Part _,Restart _,Move _ -> true;
            case None _,AtOnce _,Deferred _ -> false;
        };
    }
}
