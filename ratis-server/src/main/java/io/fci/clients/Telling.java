package io.fci.clients;

import io.fci.base.Clock;
import io.fci.core.state.Group;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership.Intent;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState.Phase;
import io.fci.core.state.State;
import io.fci.journal.Journal;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells the other nodes, when it changes, who is connected to the addresses that this node has. One thread of its own;
/// never waits for a node.
public final class Telling implements AutoCloseable {
    /// Of all addresses of a node together.
    static final int MOST_CONNECTIONS = 2_000;

    /// Each of them is asked something in the name of the address by its next owner.
    private static final int MOST_MACHINES = 500;

    private static final Logger LOG = LoggerFactory.getLogger(Telling.class);
    private static final long PAUSE_MILLIS = 500;
    /// Said again although nothing changed: a node that was restarted has forgotten it.
    private static final long AGAIN_NANOS = 10_000_000_000L;

    private final NodeName self;
    private final String clusterId;
    private final Journal journal;
    private final Supplier<Optional<SslContext>> tls;
    private final Clock clock;
    private final TcpTable table;
    private final ArpTable neighbours;
    private final Map<NodeName, Listener> listeners = new HashMap<>();
    private final Thread loop;
    private Set<ClientConnection> said = Set.of();
    private long saidAt;
    private boolean failed;

    /// @param tls asked for each connection to a node; empty: plain text
    /// @param fatal ends the process: the next owner would know nobody who was connected
    public Telling(NodeName self, String clusterId, Journal journal, Supplier<Optional<SslContext>> tls, Clock clock,
            Consumer<Throwable> fatal) {
        this.self = self;
        this.clusterId = clusterId;
        this.journal = journal;
        this.tls = tls;
        this.clock = clock;
        this.table = new TcpTable(Path.of("/proc/net"));
        this.neighbours = new ArpTable(Path.of("/proc/net"));
        this.saidAt = clock.monotonicNanos();
        this.loop = Thread.ofVirtual().name("clients")
                .uncaughtExceptionHandler((thread, why) -> fatal.accept(why))
                .start(this::run);
    }

    private void run() {
        long pause = PAUSE_MILLIS;
        try {
            while (true) {
                Thread.sleep(pause);
                long begin = clock.monotonicNanos();
                look(journal.state());
                // A machine with very many connections takes long to show them: no more than a tenth of a processor for it.
                pause = Math.max(PAUSE_MILLIS, 10 * (clock.monotonicNanos() - begin) / 1_000_000);
            }
        } catch (InterruptedException e) {
            listeners.values().forEach(Listener::close);
        }
    }

    private void look(State state) {
        var present = present(state);
        boolean again = !present.isEmpty() && clock.monotonicNanos() - saidAt > AGAIN_NANOS;
        var others = state.nodes().values().stream().filter(node -> !node.name().equals(self) && node.isUp()).toList();
        boolean missed = others.stream().anyMatch(node -> listener(node).missed());
        if (present.equals(said) && !again && !missed) {
            return;
        }
        said = present;
        saidAt = clock.monotonicNanos();
        listeners.keySet().removeIf(node -> {
            boolean gone = state.node(node).isEmpty();
            if (gone) {
                listeners.get(node).close();
            }
            return gone;
        });
        others.forEach(node -> listener(node).tell(present));
    }

    private Listener listener(Node node) {
        return listeners.computeIfAbsent(node.name(),
                _ -> new Listener(node.addresses().api(), tls, clusterId, self));
    }

    private Set<ClientConnection> present(State state) {
        var all = online(state, self, _ -> true);
        if (all.isEmpty()) {
            return Set.of();
        }
        try {
            // Connections first: of more than can be told the last are left out.
            var present = new LinkedHashSet<>(table.to(online(state, self, Telling::resets), MOST_CONNECTIONS));
            neighbours.machines().stream()
                    .flatMap(machine -> all.stream().filter(address -> address.getAddress().length == 4)
                            .map(address -> ClientConnection.machine(address, machine)))
                    .limit(Math.min(MOST_MACHINES, MOST_CONNECTIONS - present.size())).forEach(present::add);
            failed = false;
            return present;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn("who is connected to the addresses of this node cannot be told: {}", e.getMessage());
            }
            failed = true;
            return said;
        }
    }

    /// Addresses of such resources that are online here.
    private static List<InetAddress> online(State state, NodeName self, Predicate<ResourceKind> such) {
        return state.groups().ownedBy(self)
                .filter(group -> group.owner().filter(o -> o.intent() instanceof Intent.Run)
                        .isPresent())
                .flatMap(group -> group.inEffect().resources().stream()
                        .filter(resource -> online(group, resource.name()))
                        .filter(resource -> such.test(resource.kind()))
                        .flatMap(resource -> group.inEffect().ip(resource).stream()))
                .map(InetAddress::ofLiteral)
                .toList();
    }

    /// Whether its clients are to be told when it goes.
    private static boolean resets(ResourceKind kind) {
        return switch (kind) {
            case ResourceKind.Address address -> address.clients().resets();
            case ResourceKind.Ipv6Tunnel tunnel -> tunnel.resets();
            case ResourceKind.NetworkName name -> false;
            case ResourceKind.Program program -> false;
        };
    }

    private static boolean online(Group group, ResourceName resource) {
        return group.resource(resource).phase() == Phase.ONLINE;
    }

    @Override
    public void close() throws InterruptedException {
        loop.interrupt();
        loop.join(1_000);
    }
}
