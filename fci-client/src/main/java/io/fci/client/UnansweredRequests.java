package io.fci.client;

import java.util.LinkedHashSet;
import java.util.Set;

/// The IDs of the writes of which an attempt may still be applied. Thread-safe.
final class UnansweredRequests {
    /// About as many IDs as the cluster remembers.
    private static final int MAX_IDS = 10_000;
    /// The cluster refuses a longer ID, so no attempt with one can be applied.
    private static final int MAX_ID_LENGTH = 64;

    private final Set<String> ids = new LinkedHashSet<>();

    synchronized void add(String id) {
        if (id.length() <= MAX_ID_LENGTH && ids.add(id) && ids.size() > MAX_IDS) {
            ids.remove(ids.iterator().next());
        }
    }

    synchronized boolean contains(String id) {
        return ids.contains(id);
    }

    synchronized void remove(String id) {
        ids.remove(id);
    }
}
