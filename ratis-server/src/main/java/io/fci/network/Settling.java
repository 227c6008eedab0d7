package io.fci.network;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// In which networks a machine is while its network service may be at work: one that starts anew takes the machine's own addresses away and
/// puts them back, and no group has to go elsewhere for that. So an interface that works stays in a network for some seconds after its last
/// address there is gone. One that is down, or has no carrier, is in none at once. For one thread at a time.
public final class Settling {
    private static final long NANOS = 5_000_000_000L;

    private Map<String, Set<String>> last = Map.of();
    /// Networks that an interface had, and since when it has no address in them.
    private final Map<Gone, Long> since = new HashMap<>();

    private record Gone(String iface, String network) {}

    /// @param present networks by interface, of each that works
    public SortedSet<String> with(Map<String, Set<String>> present, long nanos) {
        last.forEach((iface, networks) -> networks.forEach(
                network -> since.putIfAbsent(new Gone(iface, network), nanos)));
        since.entrySet().removeIf(e -> {
            var now = present.get(e.getKey().iface());
            return now == null || now.contains(e.getKey().network()) || nanos - e.getValue() >= NANOS;
        });
        last = copy(present);
        var all = new TreeSet<String>();
        present.values().forEach(all::addAll);
        since.keySet().forEach(gone -> all.add(gone.network()));
        return all;
    }

    private static Map<String, Set<String>> copy(Map<String, Set<String>> present) {
        var copy = new HashMap<String, Set<String>>();
        present.forEach((iface, networks) -> copy.put(iface, new HashSet<>(networks)));
        return copy;
    }
}
