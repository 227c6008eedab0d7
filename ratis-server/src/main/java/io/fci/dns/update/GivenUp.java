package io.fci.dns.update;

import io.fci.core.state.State;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.SortedMap;
import java.util.TreeMap;

/// Names that groups had and have no more, until they are taken away from the server. A deleted group has no owner who could do
/// it, and a leader may be gone in that moment: so every node remembers them and takes them away, and whoever comes second
/// finds nothing to do. For one thread.
final class GivenUp {
    /// Beyond this the oldest are forgotten: they stay at the server, until a group gets their name.
    static final int MOST = 1_000;

    /// @param group the uid of the group that had it
    /// @param revision at which it had it no more: what has a greater epoch was published later
    record Former(String name, String group, long revision) {
        boolean covers(OwnerMarker marker, String cluster) {
            return marker.cluster().equals(cluster) && marker.group().equals(group) && marker.epoch() <= revision;
        }
    }

    private final SequencedSet<Former> open = new LinkedHashSet<>();
    private SortedMap<String, String> present = new TreeMap<>();

    /// @param names those that groups have, each with the uid of the group
    void look(State state, SortedMap<String, String> names) {
        present.forEach((name, group) -> {
            if (!group.equals(names.get(name))) {
                open.add(new Former(name, group, state.revision()));
            }
        });
        open.removeIf(each -> each.group().equals(names.get(each.name())));
        while (open.size() > MOST) {
            open.removeFirst();
        }
        present = names;
    }

    List<Former> names() {
        return List.copyOf(open);
    }

    void removed(Former name) {
        open.remove(name);
    }
}
