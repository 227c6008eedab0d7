package io.fci.core.state;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;

/// Forgets the oldest of those of whom most is remembered, so that nobody's noise pushes out the past of another.
public final class Shares {
    /// How much is remembered of somebody.
    private static final class Count {
        int left;
    }

    private record Candidate<K>(K key, Count count) {}

    private Shares() {}

    /// @param all by age
    /// @param most how many may stay
    /// @param whose each is
    /// @param over whether it may be forgotten
    public static <K extends Comparable<K>, V> SortedMap<K, V> within(SortedMap<K, V> all, int most,
            Function<V, String> whose, Predicate<V> over) {
        var left = all;
        for (var key : beyond(all, most, whose, over)) {
            left = Sorted.without(left, key);
        }
        return left;
    }

    /// What [#within] leaves out.
    public static <K extends Comparable<K>, V> List<K> beyond(SortedMap<K, V> all, int most, Function<V, String> whose,
            Predicate<V> over) {
        var counts = new LinkedHashMap<String, Count>();
        var candidates = new ArrayList<Candidate<K>>(all.size());
        for (var each : all.entrySet()) {
            var count = counts.computeIfAbsent(whose.apply(each.getValue()), _ -> new Count());
            count.left++;
            if (over.test(each.getValue())) {
                candidates.add(new Candidate<>(each.getKey(), count));
            }
        }
        int share = share(counts.values().toArray(Count[]::new), most);
        var forgotten = new LinkedHashSet<K>();
        // First all have as much left as can be said of all but for a few, and then the oldest of those go.
        for (int limit = share + 1; limit >= share; limit--) {
            for (int i = 0; i < candidates.size() && all.size() - forgotten.size() > most; i++) {
                var each = candidates.get(i);
                if (each.count().left > limit && forgotten.add(each.key())) {
                    each.count().left--;
                }
            }
        }
        return List.copyOf(forgotten);
    }

    /// The most that everybody can keep at once.
    private static int share(Count[] counts, int most) {
        int low = 0;
        int high = most;
        while (low < high) {
            int middle = (low + high + 1) / 2;
            long kept = 0;
            for (var count : counts) {
                kept += Math.min(count.left, middle);
            }
            if (kept <= most) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
