package io.fci.consistency;

import io.fci.consistency.ApiReply.Found;
import io.fci.consistency.LinearizationSearch.AppliedWrite;
import io.fci.consistency.WatchLog.Deleted;
import io.fci.consistency.WatchLog.Delivery;
import io.fci.consistency.WatchLog.Put;
import io.fci.consistency.WatchLog.Synced;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Replays a watch, and compares each of its states with the applied writes and with the reads of that revision.
/// The history must end with a list, which makes the final state one of those reads.
final class WatchChecker {
    private static final int REPORTED_DELIVERIES = 12;

    /// What one revision delivered, and the watcher's state after it.
    private record Batch(List<Delivery> deliveries, Map<String, GroupVersion> state) {
        boolean synced() {
            return deliveries.stream().anyMatch(Synced.class::isInstance);
        }

        Set<String> puts() {
            return deliveries.stream().filter(Put.class::isInstance).map(put -> ((Put) put).name())
                    .collect(Collectors.toSet());
        }
    }

    private final WatchLog log;
    private final List<RecordedCall> calls;
    private final Map<String, List<AppliedWrite>> writesByName = new HashMap<>();
    private final Set<String> names = new TreeSet<>();
    private final NavigableMap<Long, Batch> batches = new TreeMap<>();
    /// The revisions of snapshots, also of those that a fault interrupted. The watch may skip changes before them.
    private final Set<Long> snapshots = new HashSet<>();

    WatchChecker(WatchLog log, List<AppliedWrite> writes, List<RecordedCall> calls) {
        this.log = log;
        this.calls = calls;
        writes.forEach(write -> write.call().request().names()
                .forEach(name -> writesByName.computeIfAbsent(name, _ -> new ArrayList<>()).add(write)));
        names.addAll(writesByName.keySet());
    }

    Optional<String> problem() {
        return replay().or(this::compareWithWrites).or(this::compareWithReads)
                .map(text -> "watch " + log.watcher() + ": " + text);
    }

    private Optional<String> replay() {
        var all = log.deliveries();
        for (int i = 0; i < all.size(); i++) {
            var delivery = all.get(i);
            var last = batches.lastEntry();
            if (last != null && delivery.revision() < last.getKey()) {
                return Optional.of("the revision fell from " + last.getKey() + " to " + delivery.revision() + "\n"
                        + lastLines(all.subList(0, i + 1)));
            }
            var batch = batches.computeIfAbsent(delivery.revision(),
                    _ -> new Batch(new ArrayList<>(),
                            new TreeMap<>(last == null ? Map.of() : last.getValue().state())));
            batch.deliveries().add(delivery);
            if (delivery instanceof Put(var _, var name, var group)) {
                names.add(name);
                batch.state().put(name, group);
            } else if (delivery instanceof Deleted(var _, var name) && batch.state().remove(name) == null) {
                return Optional.of("it deleted the unknown group " + name + "\n" + lastLines(all.subList(0, i + 1)));
            }
        }
        findSnapshots();
        return snapshots.isEmpty() ? Optional.of("it never completed a snapshot") : Optional.empty();
    }

    /// An interrupted snapshot puts every group, deletes none, and is followed by another snapshot.
    private void findSnapshots() {
        boolean beforeSnapshot = false;
        for (var entry : batches.descendingMap().entrySet()) {
            var batch = entry.getValue();
            var puts = batch.puts();
            beforeSnapshot = batch.synced() || (beforeSnapshot && names.stream()
                    .allMatch(
                            name -> puts.contains(name) || possible(name, entry.getKey()).contains(Optional.empty())));
            if (beforeSnapshot) {
                snapshots.add(entry.getKey());
            }
        }
    }

    private boolean mayBeIncomplete(long revision) {
        return snapshots.contains(revision) && !batches.get(revision).synced();
    }

    private Optional<String> compareWithWrites() {
        for (var entry : batches.entrySet()) {
            long revision = entry.getKey();
            var batch = entry.getValue();
            if (!snapshots.contains(revision) && Set.copyOf(batch.deliveries()).size() < batch.deliveries().size()) {
                return report(revision, "it delivered a change twice");
            }
            for (var name : mayBeIncomplete(revision) ? batch.puts() : names) {
                var seen = Optional.ofNullable(batch.state().get(name));
                if (!possible(name, revision).contains(seen)) {
                    return report(revision, name + " is " + seen + ", but the writes left " + possible(name, revision));
                }
            }
        }
        return Optional.empty();
    }

    /// Several values if the revision of a write is unknown, because its outcome stayed unknown.
    private List<Optional<GroupVersion>> possible(String name, long revision) {
        var values = new ArrayList<>(List.of(Optional.<GroupVersion>empty()));
        for (var write : writesByName.getOrDefault(name, List.of())) {
            if (write.revision() > revision) {
                break;
            }
            if (write.revision() > 0) {
                values.clear();
            }
            values.add(write.after().get(name).filter(log.selects()));
        }
        return values;
    }

    private Optional<String> compareWithReads() {
        for (var call : calls) {
            if (call.reply() instanceof Found found && covers(found.revision())) {
                var state = batches.floorEntry(found.revision()).getValue().state();
                for (var name : call.request().names().isEmpty() ? names : call.request().names()) {
                    var read = Optional.ofNullable(found.groups().get(name)).filter(log.selects());
                    if (!read.equals(Optional.ofNullable(state.get(name)))) {
                        return report(found.revision(), "its state " + state + " differs from\n  " + call);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private boolean covers(long revision) {
        var floor = batches.floorKey(revision);
        return floor != null && !mayBeIncomplete(floor)
                && (floor == revision || !snapshots.contains(batches.higherKey(revision)));
    }

    private Optional<String> report(long revision, String what) {
        return Optional.of("at revision " + revision + " " + what + "\n"
                + lastLines(log.deliveries().stream().filter(delivery -> delivery.revision() <= revision).toList()));
    }

    private static String lastLines(List<Delivery> deliveries) {
        return deliveries.subList(Math.max(0, deliveries.size() - REPORTED_DELIVERIES), deliveries.size()).stream()
                .map(delivery -> "  " + delivery + "\n").collect(Collectors.joining());
    }
}
