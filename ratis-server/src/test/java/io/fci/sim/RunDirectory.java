package io.fci.sim;

import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.guard.executor.ownership.CleanupRecords;
import io.fci.guard.protocol.GroupTerms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The files that guard and launcher share, and the cleanup records, which outlive a guard but not a reboot.
final class RunDirectory implements CleanupRecords.Store {
    private final SortedMap<Long, byte[]> files = new TreeMap<>();
    private final Set<Long> unreadable = new TreeSet<>();
    /// Written by the guard, for the launcher.
    final Map<EpochKey, GroupTerms> suspendable = new TreeMap<>();
    /// Written by the launcher, for the guard.
    final Set<EpochKey> killed = new TreeSet<>();

    /// The records as a new guard reads them.
    CleanupRecords open() {
        try {
            return new CleanupRecords(this, _ -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void damage(long number) {
        unreadable.add(number);
    }

    void repair() {
        unreadable.clear();
    }

    void clear() {
        files.clear();
        repair();
    }

    @Override
    public List<Long> numbers() {
        return List.copyOf(files.keySet());
    }

    @Override
    public byte[] read(long number) {
        return unreadable.contains(number) ? new byte[0] : files.get(number);
    }

    @Override
    public void write(long number, byte[] bytes) {
        files.put(number, bytes);
    }

    @Override
    public void delete(long number) {
        files.remove(number);
        unreadable.remove(number);
    }

    @Override
    public String location(long number) {
        return "undo/" + number;
    }
}
