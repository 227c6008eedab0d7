package io.fci.consensus.ratis.transport;

import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.transport.PeerClient.Log;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import io.netty.handler.ssl.SslContext;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/// The other nodes of the cluster, and the questions that nodes ask each other. Safe for use by any thread; questions block for seconds at
/// most.
public final class Peers implements AutoCloseable {
    private final NodeConfig config;
    private final Supplier<State> state;
    private final Supplier<Optional<SslContext>> tls;
    private final Executor threads;
    private final Clock clock;
    /// For what is asked every few seconds. Each is kept for as long as it is answered over.
    private final Map<NodeName, PeerClient> kept = new ConcurrentHashMap<>();

    /// Connections to all of them, kept for several questions.
    public record Connected(SortedMap<NodeName, PeerClient> clients) implements AutoCloseable {
        public PeerClient to(NodeName node) {
            return clients.get(node);
        }

        @Override
        public void close() {
            clients.values().forEach(PeerClient::close);
        }
    }

    /// @param tls asked for each connection; empty: plain text
    /// @param threads may be blocked
    public Peers(NodeConfig config, Supplier<State> state, Supplier<Optional<SslContext>> tls, Executor threads,
            Clock clock) {
        this.config = config;
        this.state = state;
        this.tls = tls;
        this.threads = threads;
        this.clock = clock;
    }

    public List<NodeName> names() {
        return config.nodes().keySet().stream().filter(each -> !each.equals(config.node())).toList();
    }

    public Connected connect() {
        var clients = new TreeMap<NodeName, PeerClient>();
        names().forEach(each -> clients.put(each, client(each)));
        return new Connected(clients);
    }

    private PeerClient client(NodeName node) {
        return new PeerClient(address(node), tls.get(), config.peerId().toString());
    }

    /// A new way for proposals to whoever leads, which the caller closes.
    public Forwarder forwarder() {
        return new Forwarder(config.peerId().toString(), this::address, tls, clock);
    }

    /// The log has the address of a leader that was removed from the configuration file, so the mismatch can be reported.
    private InetSocketAddress address(NodeName node) {
        var host = config.nodes().get(node);
        if (host == null) {
            host = state.get().node(node).map(member -> member.addresses().api())
                    .map(api -> InetAddress.ofLiteral(api.substring(0, api.lastIndexOf(':')))).orElse(null);
        }
        return new InetSocketAddress(host, config.ports().api());
    }

    /// The newest feature level that each of them knows, of those who answer.
    public SortedMap<NodeName, Integer> levels() {
        var levels = new TreeMap<NodeName, Integer>();
        askAll(PeerClient::level).forEach((node, answer) -> answer.ifPresent(level -> levels.put(node, level)));
        return levels;
    }

    public SortedMap<NodeName, Log> logs() {
        return askAll(PeerClient::ask);
    }

    /// Who says that it cannot connect to this node.
    public SortedSet<NodeName> cutOff() {
        var cutOff = new TreeSet<NodeName>();
        atOnce(this::isCutOff).forEach((node, answer) -> {
            if (answer) {
                cutOff.add(node);
            }
        });
        return cutOff;
    }

    private boolean isCutOff(NodeName node) {
        var other = kept.computeIfAbsent(node, this::client);
        var answer = other.isCutOffFrom(config.node().value());
        if (answer.isEmpty()) {
            kept.remove(node);
            other.close();
        }
        return answer.orElse(false);
    }

    /// Whether this node can connect to the other one.
    ///
    /// @param forwarder whose connection saves a new one, if it leads there
    public CompletableFuture<Boolean> reaches(String node, Forwarder forwarder) {
        return CompletableFuture.supplyAsync(() -> {
            if (forwarder.reaches(new NodeName(node))) {
                return true;
            }
            try (var other = client(new NodeName(node))) {
                return other.level().isPresent();
            }
        }, threads);
    }

    /// Each on a connection of its own, all at once.
    private <T> SortedMap<NodeName, T> askAll(Function<PeerClient, T> question) {
        try (var connected = connect()) {
            return atOnce(node -> question.apply(connected.to(node)));
        }
    }

    private <T> SortedMap<NodeName, T> atOnce(Function<NodeName, T> question) {
        var answers = new TreeMap<NodeName, CompletableFuture<T>>();
        names().forEach(node -> answers.put(node, CompletableFuture.supplyAsync(() -> question.apply(node), threads)));
        var all = new TreeMap<NodeName, T>();
        answers.forEach((node, answer) -> all.put(node, answer.join()));
        return all;
    }

    @Override
    public void close() {
        kept.values().forEach(PeerClient::close);
    }
}
