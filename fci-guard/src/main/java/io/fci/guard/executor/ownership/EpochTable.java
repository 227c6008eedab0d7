package io.fci.guard.executor.ownership;

import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.RefusedException;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupTerms;
import io.fci.guard.protocol.HandsReason;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The epochs that are open on this node, and those that are closed. Reading never blocks. A thread that opens or
/// closes an epoch holds this object's monitor, also while it creates or removes the epoch's cgroup and files.
public final class EpochTable {
    /// @param byGuard the guard stopped the group without a request from the daemon
    private record Closed(long epoch, boolean byGuard) {}

    private final Map<GroupEpoch, OpenEpoch> open = new ConcurrentSkipListMap<>(
            Comparator.comparing(GroupEpoch::group).thenComparingLong(GroupEpoch::epoch));
    /// The epochs of a group only increase, so the highest closed one stands for all before it.
    private final Map<String, Closed> closed = new ConcurrentHashMap<>();

    /// Replaces the terms of an epoch that is already open.
    synchronized OpenEpoch open(Claim claim, GroupTerms terms) throws RefusedException {
        var of = OpenEpoch.id(claim);
        requireNotClosed(of);
        // Left by a request that was overtaken by the end of its incarnation, and by the teardown after it.
        open.values().removeIf(old -> old.incarnation() < claim.incarnation());
        for (var other : open.keySet()) {
            if (other.group().equals(of.group()) && other.epoch() != of.epoch()) {
                throw new RefusedException(HandsReason.NOT_STOPPED, other + " is still open on this node",
                        Map.of("what", "epoch " + other.epoch()));
            }
        }
        var epoch = open.computeIfAbsent(of, _ -> new OpenEpoch(claim, terms));
        epoch.setTerms(terms);
        return epoch;
    }

    public OpenEpoch get(GroupEpoch of) throws RefusedException {
        requireNotClosed(of);
        return find(of).orElseThrow(() -> new RefusedException(HandsReason.NOT_RUNNING, of + " was not opened here"));
    }

    public Optional<OpenEpoch> find(GroupEpoch of) {
        return Optional.ofNullable(open.get(of));
    }

    public void requireNotClosed(GroupEpoch of) throws RefusedException {
        var newest = closed.get(of.group());
        if (newest != null && of.epoch() <= newest.epoch()) {
            throw new RefusedException(HandsReason.RELEASED, of + " was released by this node"
                    + (of.epoch() == newest.epoch() ? "" : ", and epoch " + newest.epoch() + " too"),
                    Map.of("released", Long.toString(newest.epoch())));
        }
    }

    public boolean wasClosedByGuard(GroupEpoch of) {
        return new Closed(of.epoch(), true).equals(closed.get(of.group()));
    }

    /// The caller has verified that nothing of the epoch is left.
    public synchronized void close(GroupEpoch of, boolean byGuard) {
        closed.merge(of.group(), new Closed(of.epoch(), byGuard), (a, b) -> b.epoch() > a.epoch() ? b : a);
        open.remove(of);
    }

    /// The teardown of an incarnation is complete.
    public synchronized void clear() {
        open.clear();
    }

    /// Sorted by group, so that a simulation is repeatable.
    public List<OpenEpoch> all() {
        return List.copyOf(open.values());
    }

    /// A group has at most one open epoch.
    public Optional<GroupEpoch> openOf(String group) {
        return open.keySet().stream().filter(of -> of.group().equals(group)).findFirst();
    }

    public int count() {
        return open.size();
    }

    /// The addresses on the interfaces with these indexes.
    public List<InetAddress> addressesOn(Set<Integer> links) {
        return open.values().stream().flatMap(each -> each.addresses().entrySet().stream())
                .filter(entry -> links.contains(entry.getValue().target().linkIndex())).map(Map.Entry::getKey).toList();
    }

    public Optional<OpenEpoch> ownerOf(InetAddress address) {
        return open.values().stream().filter(each -> each.addresses().containsKey(address)).findFirst();
    }
}
