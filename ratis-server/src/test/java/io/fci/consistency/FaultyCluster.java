package io.fci.consistency;

import io.fci.api.ApiServer;
import io.fci.api.StartFailed;
import io.fci.api.service.OwnLease;
import io.fci.api.validation.AddressProbe;
import io.fci.api.validation.FencingCheck;
import io.fci.api.validation.LackProbe;
import io.fci.client.FciClient;
import io.fci.config.NodeConfig;
import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.ratis.Asking;
import io.fci.consensus.ratis.Lab;
import io.fci.consensus.ratis.RaftJournal;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consistency.ClientRelay.ResponseLoss;
import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.NodeName;
import io.fci.resource.logs.Outputs;
import io.fci.resource.logs.Printed;
import io.fci.resource.ocf.AgentsOfNodes;
import io.fci.time.SystemClock;
import io.fci.transport.tls.Credentials;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Three real journals with their real API servers, their clients, and the faults that can strike them.
/// One thread injects the faults; each method that starts one returns what ends it.
final class FaultyCluster implements AutoCloseable {
    /// Bounds every wait. Only a cluster that is stuck takes this long.
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final int SNAPSHOT_EVERY = 100;
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

    /// Logs a stack trace for every connection that breaks during a response.
    private static final Logger TRANSPORT_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private final Level transportLogLevel = TRANSPORT_LOG.getLevel();
    private final Lab lab;
    private final Map<NodeName, RaftJournal> journals = new ConcurrentHashMap<>();
    private final Map<NodeName, Long> restoredRevision = new ConcurrentHashMap<>();
    private final Map<NodeName, CountDownLatch> applyGates = new ConcurrentHashMap<>();
    private final List<CountDownLatch> gates = new ArrayList<>();
    private final List<ClientRelay> relays = new ArrayList<>();
    private final List<ResponseLoss> losses = new ArrayList<>();
    private final List<RequestDelay> delays = new ArrayList<>();
    private final List<FciClient> clients = new ArrayList<>();

    record Connection(FciClient fci, ResponseRevisions revisions, RequestDelay delay) {}

    FaultyCluster(Path data) {
        TRANSPORT_LOG.setLevel(Level.SEVERE);
        lab = Lab.wiredAndStopped(data, SNAPSHOT_EVERY, this::serve);
    }

    /// Separate from the constructor, so that a failed start is still closed.
    void start() {
        start(Lab.NAMES);
        await("the cluster is initialised", () -> journals.values().stream()
                .allMatch(journal -> journal.state().featureLevel() == Feature.NEWEST));
    }

    private Runnable serve(NodeConfig config, Optional<Credentials> credentials, RaftJournal journal) {
        var node = config.node();
        var cluster = config.clusterId().toString();
        journal.follow(change -> applied(node, change));
        var outputs = new Outputs(node, cluster, Printed.nowhere(new SystemClock()), Optional::empty);
        var agents = new AgentsOfNodes(cluster, Optional::empty);
        try {
            var api = ApiServer.start(config, credentials, journal, AddressProbe.NONE, OwnLease.NONE, FencingCheck.NONE,
                    outputs, agents, LackProbe.NONE, List.of(journal.forwardService()));
            journals.put(node, journal);
            return () -> {
                api.close();
                outputs.close();
                agents.close();
            };
        } catch (StartFailed e) {
            throw new IllegalStateException(e);
        }
    }

    /// Runs on the node's applying thread.
    private void applied(NodeName node, Change change) {
        if (change instanceof Change.Restored(var state)) {
            restoredRevision.put(node, state.revision());
        }
        try {
            applyGates.getOrDefault(node, new CountDownLatch(0)).await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// A client that tries `nodes` in this order, each through a relay of its own.
    ///
    /// @param loseEvery which responses it loses during [#loseResponses]: 1 for all, 2 for every second one
    Connection client(List<NodeName> nodes, Duration attempt, Duration budget, int loseEvery) {
        var loss = new ResponseLoss(loseEvery);
        losses.add(loss);
        var delay = new RequestDelay();
        delays.add(delay);
        var own = nodes.stream().map(node -> new ClientRelay(node, api(node), loss, delay)).toList();
        relays.addAll(own);
        var revisions = new ResponseRevisions();
        clients.add(FciClient.builder().endpoints(own.stream().map(ClientRelay::endpoint).toArray(String[]::new))
                .plaintext().attempt(attempt).budget(budget).intercept(revisions).build());
        return new Connection(clients.getLast(), revisions, delay);
    }

    InetSocketAddress api(NodeName node) {
        return new InetSocketAddress(lab.config(node).address(), lab.config(node).ports().api());
    }

    /// The leader of the newest term.
    NodeName leader() {
        var leader = new AtomicReference<NodeName>();
        await("a leader", () -> {
            journals.entrySet().stream().map(node -> Map.entry(node.getKey(), node.getValue().leadership()))
                    .max(Comparator.comparing(Map.Entry<NodeName, Journal.Leadership>::getValue, Comparator
                            .comparingLong(Journal.Leadership::term).thenComparing(Journal.Leadership::mine)))
                    .filter(node -> node.getValue().mine()).ifPresent(node -> leader.set(node.getKey()));
            return leader.get() != null;
        });
        return leader.get();
    }

    boolean leads(NodeName node) {
        return journals.get(node).leads();
    }

    static List<NodeName> others(NodeName node) {
        return Lab.NAMES.stream().filter(other -> !other.equals(node)).toList();
    }

    /// Connections break first, so that neither clients nor peers see a graceful shutdown.
    Runnable kill(List<NodeName> nodes) {
        for (var node : nodes) {
            relaysTo(node).forEach(ClientRelay::disconnect);
            lab.wires().disconnect(node);
            journals.remove(node);
        }
        inParallel(nodes, lab::kill);
        return () -> start(nodes);
    }

    private void start(List<NodeName> nodes) {
        for (var node : nodes) {
            relaysTo(node).forEach(ClientRelay::reconnect);
            lab.wires().reconnect(node);
        }
        inParallel(nodes, node -> {
            try {
                lab.start(node);
            } catch (CannotStart e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /// Cuts the node off from its peers. Clients still reach it.
    Runnable partition(NodeName node) {
        lab.wires().cut(node);
        return () -> {
            lab.wires().mend(node);
            // Connections that lost data would stay silent until a 20 s handshake timeout. TCP would recover sooner.
            lab.wires().disconnect(node);
            lab.wires().reconnect(node);
        };
    }

    /// The node sends, receives and applies nothing. What was in flight arrives when the pause ends.
    Runnable pause(NodeName node) {
        var gate = stallGate(node);
        lab.wires().hold(node, gate);
        relaysTo(node).forEach(relay -> relay.hold(gate));
        return gate::countDown;
    }

    /// Delays the traffic between the node and its peers. Clients still reach it.
    Runnable delayPeers(NodeName node) {
        var gate = new CountDownLatch(1);
        gates.add(gate);
        lab.wires().hold(node, gate);
        return gate::countDown;
    }

    /// The node replicates and serves, but its state falls behind.
    Runnable stallApplying(NodeName node) {
        return stallGate(node)::countDown;
    }

    private CountDownLatch stallGate(NodeName node) {
        var gate = new CountDownLatch(1);
        gates.add(gate);
        applyGates.put(node, gate);
        return gate;
    }

    Runnable loseResponses() {
        losses.forEach(loss -> loss.setActive(true));
        return () -> losses.forEach(loss -> loss.setActive(false));
    }

    int delayedAttempts() {
        return delays.stream().mapToInt(RequestDelay::delivered).sum();
    }

    int lostResponses() {
        return losses.stream().mapToInt(ResponseLoss::lost).sum();
    }

    /// Makes the nodes discard all log entries that they have now. The log is purged in whole segments only.
    void purgeLogs(List<NodeName> nodes) {
        var newest = nodes.stream().map(node -> Map.entry(node, segmentStarts(node).getMax())).toList();
        Supplier<Journal> leader = () -> journals.get(Optional.of(leader()).filter(nodes::contains)
                .orElse(nodes.getFirst()));
        Asking.fillALogSegment(leader);
        await("a purge on " + nodes, () -> {
            // Snapshots are due by the number of entries.
            Asking.untilAnswered(leader, Proposal.of(new Command.Barrier()));
            return newest.stream().allMatch(node -> segmentStarts(node.getKey()).getMin() > node.getValue());
        });
    }

    private LongSummaryStatistics segmentStarts(NodeName node) {
        return lab.files(node, "current").stream().map(SEGMENT::matcher).filter(Matcher::matches)
                .mapToLong(file -> Long.parseLong(file.group(1))).summaryStatistics();
    }

    long newestRevision() {
        return journals.values().stream().mapToLong(journal -> journal.state().revision()).max().orElseThrow();
    }

    /// The revision of the last snapshot that the node loaded, from its disk or from a leader.
    long restoredRevision(NodeName node) {
        return restoredRevision.get(node);
    }

    /// Fails at once if a node met an error that would have terminated its daemon.
    void await(String what, Supplier<Boolean> condition) {
        Lab.await(what, TIMEOUT, () -> {
            lab.fatal.forEach((node, cause) -> {
                throw new AssertionError("node " + node + " failed", cause);
            });
            return condition.get();
        });
    }

    /// Repeats the request with the same ID until the cluster answers it.
    void untilAnswered(RecordingClient client, String id, ApiRequest request) {
        await("an answer to " + request, () -> client.call(id, request).isAnswer());
    }

    private Stream<ClientRelay> relaysTo(NodeName node) {
        return relays.stream().filter(relay -> relay.node().equals(node));
    }

    private static void inParallel(List<NodeName> nodes, Consumer<NodeName> action) {
        CompletableFuture.allOf(nodes.stream()
                .map(node -> CompletableFuture.runAsync(() -> action.accept(node), Thread.ofPlatform().daemon()::start))
                .toArray(CompletableFuture[]::new)).orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        gates.forEach(CountDownLatch::countDown);
        delays.forEach(RequestDelay::deliver);
        clients.forEach(FciClient::close);
        relays.forEach(ClientRelay::close);
        kill(List.copyOf(journals.keySet()));
        lab.close();
        TRANSPORT_LOG.setLevel(transportLogLevel);
    }
}
