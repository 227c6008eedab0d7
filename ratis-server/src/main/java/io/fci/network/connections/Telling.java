package io.fci.network.connections;

import io.fci.consensus.Journal;
import io.fci.core.preflight.BackgroundDelay;
import io.fci.core.state.GroupTable;
import io.fci.core.state.Networks;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceState.Phase;
import io.fci.core.state.State;
import io.fci.network.PeerSelection;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import io.fci.transport.PeerDialer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the other nodes, when it changes, who is connected to the addresses that this node has. One thread of its own;
/// never waits for a node.
public final class Telling implements AutoCloseable {
    /// Of all addresses of a node together.
    static final int MOST_CONNECTIONS = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(Telling.class);
    private static final long PAUSE_MILLIS = 500;
    /// A move or a new incarnation is reported after this delay, which keeps the work out of the move itself.
    private static final long DEBOUNCE_MILLIS = 50;
    /// Reading the IPv6 neighbours starts a program, so it is done less often while no address moves.
    private static final long IPV6_NANOS = 5_000_000_000L;
    /// Said again although nothing changed: a node that was restarted has forgotten it.
    private static final long AGAIN_NANOS = 10_000_000_000L;

    private final NodeName self;
    private final String clusterId;
    private final Journal journal;
    private final PeerDialer dialer;
    private final Clock clock;
    private final TcpTable table;
    private final Neighbourhood neighbours;
    private final ClientReport report = new ClientReport();
    private final Map<NodeName, Listener> listeners = new ConcurrentHashMap<>();
    private final BackgroundDelay delay = new BackgroundDelay();
    private final BackgroundTask task;
    private Set<ClientConnection> said = Set.of();
    private List<HeldAddress> held = List.of();
    private Map<NodeName, Long> incarnations = Map.of();
    private List<InetAddress> ipv6Hosts = List.of();
    private GroupTable seenGroups = State.EMPTY.groups();
    private long ipv6ReadAt;
    private long saidAt;
    private long dueAt;
    private long debounceMillis = DEBOUNCE_MILLIS;
    private boolean failed;

    /// @param fatal ends the process: the next owner would know nobody who was connected
    public Telling(NodeName self, String clusterId, Journal journal, PeerDialer dialer, Clock clock,
            Consumer<Throwable> fatal) {
        this.self = self;
        this.clusterId = clusterId;
        this.journal = journal;
        this.dialer = dialer;
        this.clock = clock;
        this.table = new TcpTable(Path.of("/proc/net"));
        this.neighbours = new Neighbourhood(Path.of("/proc/net"));
        this.saidAt = clock.monotonicNanos();
        this.dueAt = saidAt;
        this.task = new BackgroundTask("clients", fatal).wakeOn(journal.changes(_ -> true))
                .debounced(() -> Duration.ofMillis(debounceMillis)).start(Duration.ZERO, this::step);
    }

    private Duration step() {
        long begin = clock.monotonicNanos();
        var state = journal.state();
        if (delay.defers(state, begin / 1_000_000)) {
            return Duration.ofMillis(BackgroundDelay.RETRY_MILLIS);
        }
        boolean moved = trackAddresses(state);
        boolean joined = trackPeers(state);
        if (moved || joined || begin - dueAt >= 0) {
            look(state, moved);
            // Listing very many connections is slow: spend at most a tenth of a CPU on it.
            long rest = 10 * (clock.monotonicNanos() - begin) / 1_000_000;
            dueAt = clock.monotonicNanos() + Math.max(PAUSE_MILLIS, rest) * 1_000_000;
            debounceMillis = Math.clamp(Math.max(rest, held.size()), DEBOUNCE_MILLIS, PAUSE_MILLIS);
        }
        return Duration.ofNanos(dueAt - clock.monotonicNanos());
    }

    /// @return whether an address has come, begun to stop or left
    private boolean trackAddresses(State state) {
        if (state.groups() == seenGroups) {
            return false;
        }
        seenGroups = state.groups();
        var before = held;
        held = HeldAddress.on(self, state);
        return !held.equals(before);
    }

    /// A new incarnation gets a new connection: after a power loss the old one would only time out.
    ///
    /// @return whether any peer has come or gone
    private boolean trackPeers(State state) {
        var before = incarnations;
        incarnations = peers(state).collect(Collectors.toMap(Node::name, node -> node.life().last()));
        before.forEach((node, incarnation) -> {
            if (!incarnation.equals(incarnations.get(node))) {
                Optional.ofNullable(listeners.remove(node)).ifPresent(Listener::close);
            }
        });
        return !incarnations.equals(before);
    }

    /// In a large cluster, only the hosts that may take over a group of this node. They stay listed until there is
    /// nothing left to report, because the report matters most just after a group has left.
    private Stream<Node> peers(State state) {
        var hosts = PeerSelection.hosts(state, self);
        if (hosts.size() <= PeerSelection.MAX_OBSERVERS) {
            return hosts.stream();
        }
        return hosts.stream().filter(node -> (!said.isEmpty() && incarnations.containsKey(node.name()))
                || state.groups().ownedBy(self).anyMatch(group -> node.mayHost(group.spec())));
    }

    /// @param moved forces a report, because a node that has started an address has consumed the previous one
    private void look(State state, boolean moved) {
        var present = present(state, moved);
        boolean toAll = !present.equals(said)
                || (!present.isEmpty() && (moved || clock.monotonicNanos() - saidAt > AGAIN_NANOS));
        if (toAll) {
            said = present;
            saidAt = clock.monotonicNanos();
        }
        peers(state).map(this::listener)
                .filter(peer -> toAll || peer.missed() || (!present.isEmpty() && peer.disconnected()))
                .forEach(peer -> peer.tell(present));
    }

    private Listener listener(Node node) {
        return listeners.computeIfAbsent(node.name(),
                _ -> new Listener(node.name(), node.addresses().api(), dialer, clusterId, self));
    }

    private Set<ClientConnection> present(State state, boolean moved) {
        long now = clock.monotonicNanos();
        var addresses = report.track(held, address -> isOnline(state, address), now);
        var routers = new ArrayList<Neighbourhood.Router>();
        var hosts = new ArrayList<InetAddress>();
        if (addresses.stream().anyMatch(HeldAddress::isIpv4)) {
            routers.addAll(neighbours.routers(true));
            hosts.addAll(neighbours.hosts(true));
        }
        if (addresses.stream().anyMatch(each -> !each.isIpv4() && each.network().isPresent())) {
            if (moved || now - ipv6ReadAt > IPV6_NANOS) {
                ipv6Hosts = neighbours.hosts(false);
                ipv6ReadAt = now;
            }
            routers.addAll(neighbours.routers(false));
            hosts.addAll(ipv6Hosts);
        }
        return report.next(connections(addresses), routers.stream().map(Neighbourhood.Router::address).toList(), hosts);
    }

    private List<ClientConnection> connections(List<HeldAddress> addresses) {
        var wanted = addresses.stream().filter(HeldAddress::resets).map(HeldAddress::address).toList();
        try {
            var found = wanted.isEmpty() ? List.<ClientConnection>of() : table.to(wanted, MOST_CONNECTIONS);
            failed = false;
            return found;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn("Could not report this node's client connections: error={}", e.getMessage());
            }
            failed = true;
            return said.stream().filter(each -> !each.isOnlyMachine()).toList();
        }
    }

    private static boolean isOnline(State state, InetAddress address) {
        var ip = Networks.text(address.getAddress());
        return state.groups().withAddress(ip).anyMatch(group -> group.inEffect().resources().stream()
                .anyMatch(resource -> group.inEffect().ip(resource).equals(Optional.of(ip))
                        && group.resource(resource.name()).phase() == Phase.ONLINE));
    }

    @Override
    public void close() {
        task.close();
        listeners.values().forEach(Listener::close);
    }
}
