package io.fci.consistency;

import java.util.Map;
import java.util.TreeMap;

/// One version of a group. Every create and replace writes a unique description, so two equal values are the same
/// version of the same group, even across renames and reused names. The model therefore needs no etags.
record GroupVersion(String description, Map<String, String> labels, long generation) {
    GroupVersion {
        labels = Map.copyOf(labels);
    }

    @Override
    public String toString() {
        return description + "#" + generation + new TreeMap<>(labels);
    }
}
