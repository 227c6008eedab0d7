package io.fci.network.connections;

import io.fci.core.state.NodeName;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/// What each other node said last of its connections. Safe for use by any thread.
public final class Remembered {
    /// Bounds the memory of one address: a few full reports.
    private static final int MAX_DELIVERED = 4 * Telling.MOST_CONNECTIONS;

    private final Map<NodeName, List<ClientConnection>> told = new HashMap<>();
    private final Map<InetAddress, Follower> followers = new HashMap<>();

    private record Follower(Set<Peer> delivered, Predicate<List<Peer>> receiver) {}

    /// Replaces what the node said before.
    synchronized void tell(NodeName node, List<ClientConnection> connections) {
        told.put(node, List.copyOf(connections));
        connections.stream().filter(each -> followers.containsKey(each.address()))
                .collect(Collectors.groupingBy(ClientConnection::address)).forEach(this::deliver);
    }

    /// The peers that the address had elsewhere, as many as one request to the guard holds, and forgets these.
    public synchronized List<Peer> take(InetAddress address) {
        var taken = of(address).stream().sorted(Comparator.comparing(each -> !each.isOnlyMachine())).distinct()
                .limit(Hands.MOST_PEERS).toList();
        var forgotten = new HashSet<>(taken);
        told.replaceAll((_, connections) -> connections.stream()
                .filter(each -> !each.address().equals(address) || !forgotten.contains(each)).toList());
        return taken.stream().map(ClientConnection::peer).toList();
    }

    /// Passes on, once each and on another thread, the peers that [#take] left and those that are reported later. A
    /// move does not wait for the previous owner's last report.
    ///
    /// @param receiver returns whether it wants more
    public synchronized void follow(InetAddress address, List<Peer> taken, Predicate<List<Peer>> receiver) {
        followers.put(address, new Follower(new HashSet<>(taken), receiver));
        deliver(address, of(address));
    }

    public synchronized void unfollow(InetAddress address) {
        followers.remove(address);
    }

    private List<ClientConnection> of(InetAddress address) {
        return told.values().stream().flatMap(List::stream).filter(each -> each.address().equals(address)).toList();
    }

    private void deliver(InetAddress address, List<ClientConnection> reported) {
        var follower = Objects.requireNonNull(followers.get(address));
        var peers = reported.stream().map(ClientConnection::peer).filter(peer -> !follower.delivered().contains(peer))
                .distinct().limit(MAX_DELIVERED - follower.delivered().size()).toList();
        if (follower.delivered().addAll(peers)) {
            Thread.ofVirtual().name("late clients").start(() -> {
                if (!peers.stream().gather(Gatherers.windowFixed(Hands.MOST_PEERS)).allMatch(follower.receiver())) {
                    synchronized (this) {
                        followers.remove(address, follower);
                    }
                }
            });
        }
    }
}
