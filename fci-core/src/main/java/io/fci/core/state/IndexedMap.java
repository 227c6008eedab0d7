package io.fci.core.state;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// An immutable sorted map beside which its subclass keeps indexes. They follow from the entries, so they are never stored or compared.
abstract class IndexedMap<K extends Comparable<K>, V> extends AbstractMap<K, V> implements SortedMap<K, V> {
    final SortedMap<K, V> entries;

    IndexedMap(SortedMap<K, V> entries) {
        this.entries = Sorted.copyOf(entries);
    }

    @Override
    public final int size() {
        return entries.size();
    }

    @Override
    public final @Nullable V get(Object key) {
        return entries.get(key);
    }

    @Override
    public final boolean containsKey(Object key) {
        return entries.containsKey(key);
    }

    @Override
    public final Set<Entry<K, V>> entrySet() {
        return entries.entrySet();
    }

    @Override
    public final Set<K> keySet() {
        return entries.keySet();
    }

    @Override
    public final Collection<V> values() {
        return entries.values();
    }

    @Override
    public final Comparator<? super K> comparator() {
        return entries.comparator();
    }

    @Override
    public final K firstKey() {
        return entries.firstKey();
    }

    @Override
    public final K lastKey() {
        return entries.lastKey();
    }

    @Override
    public final SortedMap<K, V> subMap(K from, K to) {
        return entries.subMap(from, to);
    }

    @Override
    public final SortedMap<K, V> headMap(K to) {
        return entries.headMap(to);
    }

    @Override
    public final SortedMap<K, V> tailMap(K from) {
        return entries.tailMap(from);
    }
}
