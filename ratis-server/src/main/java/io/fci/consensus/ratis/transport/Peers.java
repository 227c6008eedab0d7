package io.fci.consensus.ratis.transport;

import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.transport.PeerClient.Log;
import io.fci.core.state.NodeName;
import io.fci.time.Clock;
import io.fci.transport.PeerNetwork;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/// The other nodes of the cluster, and the questions that nodes ask each other. Safe for use by any thread; questions block for seconds at
/// most.
public final class Peers implements AutoCloseable {
    private final NodeConfig config;
    private final PeerNetwork network;
    private final Executor threads;
    private final Clock clock;
    /// For what is asked every few seconds. Each is kept for as long as it is answered over.
    private final Map<NodeName, PeerClient> kept = new ConcurrentHashMap<>();

    /// Connections that are opened on first use and kept for several questions.
    public final class Connected implements AutoCloseable {
        private final Map<NodeName, PeerClient> clients = new ConcurrentHashMap<>();

        public PeerClient to(NodeName node) {
            return clients.computeIfAbsent(node, Peers.this::client);
        }

        @Override
        public void close() {
            clients.values().forEach(PeerClient::close);
        }
    }

    /// @param threads may be blocked
    public Peers(PeerNetwork network, Executor threads, Clock clock) {
        this.config = network.directory().config();
        this.network = network;
        this.threads = threads;
        this.clock = clock;
    }

    public List<NodeName> names() {
        return network.directory().others();
    }

    /// The other voters.
    public List<NodeName> voters() {
        return network.directory().voters().stream().filter(each -> !each.equals(config.node())).toList();
    }

    public Connected connect() {
        return new Connected();
    }

    private PeerClient client(NodeName node) {
        return new PeerClient(network.open(node), config.peerId().toString());
    }

    /// A new way for proposals to whoever leads, which the caller closes.
    public Forwarder forwarder() {
        return new Forwarder(config.peerId().toString(), network::open, clock);
    }

    /// The newest feature level that each of them knows, of those who answer.
    public SortedMap<NodeName, Integer> levels() {
        var levels = new TreeMap<NodeName, Integer>();
        askAll(names(), PeerClient::level)
                .forEach((node, answer) -> answer.ifPresent(level -> levels.put(node, level)));
        return levels;
    }

    /// What the other voters say of their logs.
    public SortedMap<NodeName, Log> logs() {
        return askAll(voters(), PeerClient::ask);
    }

    /// Exchanges reports with these nodes, and passes on each answer as soon as it arrives.
    public void compare(List<NodeName> nodes, LogReport own, Consumer<LogReport> answers) {
        askAll(nodes, other -> {
            var answer = other.compare(own);
            answer.ifPresent(answers);
            return answer;
        });
    }

    /// Who says that it cannot connect to this node.
    public SortedSet<NodeName> cutOff() {
        var cutOff = new TreeSet<NodeName>();
        var names = names();
        kept.keySet().stream().filter(node -> !names.contains(node)).toList()
                .forEach(node -> kept.remove(node).close());
        atOnce(names, this::isCutOff).forEach((node, answer) -> {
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
    private <T> SortedMap<NodeName, T> askAll(List<NodeName> nodes, Function<PeerClient, T> question) {
        try (var connected = connect()) {
            return atOnce(nodes, node -> question.apply(connected.to(node)));
        }
    }

    private <T> SortedMap<NodeName, T> atOnce(List<NodeName> nodes, Function<NodeName, T> question) {
        var answers = new TreeMap<NodeName, CompletableFuture<T>>();
        nodes.forEach(node -> answers.put(node, CompletableFuture.supplyAsync(() -> question.apply(node), threads)));
        var all = new TreeMap<NodeName, T>();
        answers.forEach((node, answer) -> all.put(node, answer.join()));
        return all;
    }

    @Override
    public void close() {
        kept.values().forEach(PeerClient::close);
    }
}
