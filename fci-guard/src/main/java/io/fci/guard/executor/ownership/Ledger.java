package io.fci.guard.executor.ownership;

import io.fci.guard.host.GroupEpoch;
import io.fci.guard.host.HostAddresses;
import io.fci.guard.host.RefusedException;
import io.fci.guard.linux.Signalable;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.Kept;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/// What is open on this node, and what was released. Safe for use by every thread of the hands.
///
/// Of released epochs the greatest of each group is remembered: epochs of a group only grow, so a smaller one is of the
/// past in any case.
public final class Ledger {
    /// One open epoch: its main processes and addresses by resource. Whoever does something for it holds the read lock;
    /// closing holds the write lock, so that it verifies a state that nobody changes.
    ///
    /// @param last the main process that each resource had last, also when it has ended
    /// @param secrets that the process of each resource knows, also when it has ended
    /// @param memos what the daemon wrote down for the next one, of each resource that is online and that nobody has begun to stop
    public record Open(long incarnation, ReentrantReadWriteLock lock, Map<String, Signalable> mains,
            Map<InetAddress, Put> addresses, Map<String, Kept.Main> last, Map<String, SecretValues> secrets,
            Map<String, String> memos) {
        public Open(long incarnation) {
            this(incarnation, new ReentrantReadWriteLock(), new ConcurrentHashMap<>(), new ConcurrentHashMap<>(),
                    new ConcurrentHashMap<>(), new ConcurrentHashMap<>(), new ConcurrentHashMap<>());
        }

        public void started(String resource, Signalable main, int pid) {
            last.put(resource, new Kept.Main(pid, false, 0, 0));
            mains.put(resource, main);
        }
    }

    /// An address that was added for a resource.
    public record Put(String resource, HostAddresses.Target target) {}

    private final Map<GroupEpoch, Open> open = new ConcurrentHashMap<>();
    private final Map<String, Long> released = new TreeMap<>();

    synchronized void open(GroupEpoch of, long incarnation) throws RefusedException {
        refuseReleased(of);
        // Left by a request that was overtaken by the end of its incarnation, and by the teardown after it.
        open.values().removeIf(old -> old.incarnation() < incarnation);
        for (var other : open.keySet()) {
            if (other.group().equals(of.group()) && other.epoch() != of.epoch()) {
                throw new RefusedException(HandsReason.NOT_STOPPED, other + " is still open on this node",
                        Map.of("what", "epoch " + other.epoch()));
            }
        }
        open.computeIfAbsent(of, _ -> new Open(incarnation));
    }

    public Open get(GroupEpoch of) throws RefusedException {
        refuseReleased(of);
        return find(of).orElseThrow(() -> new RefusedException(HandsReason.NOT_RUNNING, of + " was not opened here"));
    }

    public Optional<Open> find(GroupEpoch of) {
        return Optional.ofNullable(open.get(of));
    }

    public synchronized void refuseReleased(GroupEpoch of) throws RefusedException {
        long newest = released.getOrDefault(of.group(), 0L);
        if (of.epoch() <= newest) {
            throw new RefusedException(HandsReason.RELEASED,
                    of + " was released by this node" + (of.epoch() == newest ? "" : ", and epoch " + newest + " too"),
                    Map.of("released", Long.toString(newest)));
        }
    }

    synchronized void release(GroupEpoch of) {
        open.remove(of);
        released.merge(of.group(), of.epoch(), Math::max);
    }

    /// Everything of an incarnation was torn down.
    public synchronized void forgetOpen() {
        open.clear();
    }

    /// What is open at this moment, always in the same order: a simulation has to be repeatable.
    public Map<GroupEpoch, Open> all() {
        return new HashMap<>(open);
    }

    /// The addresses that were added to some interfaces, by their index.
    public List<InetAddress> on(Set<Integer> links) {
        return open.values().stream().flatMap(each -> each.addresses().entrySet().stream())
                .filter(entry -> links.contains(entry.getValue().target().linkIndex())).map(Map.Entry::getKey).toList();
    }

    /// For whom an address was added.
    public Optional<Map.Entry<GroupEpoch, String>> whose(InetAddress address) {
        for (var each : open.entrySet()) {
            // Read once: it may be removed at this moment.
            var put = each.getValue().addresses().get(address);
            if (put != null) {
                return Optional.of(Map.entry(each.getKey(), put.resource()));
            }
        }
        return Optional.empty();
    }
}
