package io.fci.core.command;

import io.fci.core.state.Feature;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Sorted;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;

/// What an update writes. Everything else keeps the value that is stored when the update is applied.
///
/// @param labels keys that are set or removed
public record UpdateMask(SortedSet<Part> parts, SortedSet<String> labels) {
    /// The names are stored in the log.
    public enum Part {
        POSSIBLE_NODES, PREFERRED_NODES, FAILOVER, RESOURCES, DESCRIPTION, TAKEOVER, FAILBACK, APART, PRIORITY, LABELS,
        /// From feature level 3.
        REQUIRES,
        /// From feature level 4.
        SUSPEND_LIMIT
    }

    public UpdateMask {
        parts = Sorted.copyOf(parts);
        labels = Sorted.copyOf(labels);
    }

    Feature needs() {
        return parts.contains(Part.SUSPEND_LIMIT) ? Feature.SUSPENSION : Feature.MASKED_UPDATES;
    }

    public GroupSpec merge(GroupSpec stored, GroupSpec given) {
        Function<Part, GroupSpec> source = part -> parts.contains(part) ? given : stored;
        return new GroupSpec(source.apply(Part.POSSIBLE_NODES).possibleNodes(),
                source.apply(Part.PREFERRED_NODES).preferredNodes(), source.apply(Part.FAILOVER).failover(),
                source.apply(Part.RESOURCES).resources(), source.apply(Part.DESCRIPTION).description(),
                source.apply(Part.TAKEOVER).takeover(), source.apply(Part.FAILBACK).failback(),
                source.apply(Part.APART).apart(), source.apply(Part.PRIORITY).priority(),
                source.apply(Part.REQUIRES).requires(), source.apply(Part.SUSPEND_LIMIT).suspendLimitMillis(),
                        source.apply(Part.POSSIBLE_NODES).everyNode());
    }

    public SortedMap<String, String> merge(SortedMap<String, String> stored, SortedMap<String, String> given) {
        var merged = new TreeMap<>(parts.contains(Part.LABELS) ? given : stored);
        labels.forEach(key -> merged.compute(key, (_, _) -> given.get(key)));
        return merged;
    }
}
