package io.fci.core.state;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// Immutable sorted collections. The core iterates nothing else: `Map.of` and `Set.of` order differently in every JVM.
///
/// Maps are persistent trees: a state with ten thousand groups shares all but a path of them with the one before.
public final class Sorted {
    private Sorted() {}

    /// A map that came from here is taken as it is.
    public static <K extends Comparable<K>, V> SortedMap<K, V> copyOf(SortedMap<K, V> map) {
        return tree(map);
    }

    public static <K extends Comparable<K>, V> SortedMap<K, V> empty() {
        return TreePMap.empty();
    }

    public static <E extends Comparable<E>> SortedSet<E> copyOf(SortedSet<E> set) {
        return set instanceof TreePSet<E> ? set : Collections.unmodifiableSortedSet(new TreeSet<>(set));
    }

    public static <E extends Comparable<E>> SortedSet<E> emptySet() {
        return TreePSet.empty();
    }

    public static <E extends Comparable<E>> SortedSet<E> with(SortedSet<E> set, E element) {
        return tree(set).plus(element);
    }

    public static <E extends Comparable<E>> SortedSet<E> without(SortedSet<E> set, E element) {
        return tree(set).minus(element);
    }

    private static <E extends Comparable<E>> TreePSet<E> tree(SortedSet<E> set) {
        return set instanceof TreePSet<E> tree ? tree : TreePSet.from(set);
    }

    public static <K extends Comparable<K>, V> SortedMap<K, V> with(SortedMap<K, V> map, K key, V value) {
        return tree(map).plus(key, value);
    }

    /// Without the key if nothing is in the list.
    public static <K extends Comparable<K>, V> SortedMap<K, List<V>> withList(SortedMap<K, List<V>> map, K key,
            List<V> list) {
        return list.isEmpty() ? without(map, key) : with(map, key, List.copyOf(list));
    }

    public static <K extends Comparable<K>, V> SortedMap<K, V> without(SortedMap<K, V> map, K key) {
        return tree(map).minus(key);
    }

    public static <K extends Comparable<K>, V> SortedMap<K, V> mapValues(SortedMap<K, V> map, UnaryOperator<V> change) {
        var changed = tree(map);
        for (var entry : map.entrySet()) {
            changed = changed.plus(entry.getKey(), change.apply(entry.getValue()));
        }
        return changed;
    }

    private static <K extends Comparable<K>, V> TreePMap<K, V> tree(SortedMap<K, V> map) {
        var plain = map instanceof IndexedMap<K, V> indexed ? indexed.entries : map;
        return plain instanceof TreePMap<K, V> tree ? tree : TreePMap.from(plain);
    }
}
