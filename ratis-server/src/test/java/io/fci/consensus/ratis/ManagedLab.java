package io.fci.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.cluster.leader.VoterChangeExecutor;
import io.fci.config.KnownMembers;
import io.fci.config.MemberDirectory;
import io.fci.config.NodeConfig;
import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.ratis.settings.Timing;
import io.fci.consensus.ratis.storage.DataSetup;
import io.fci.core.Cluster;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.GroupName;
import io.fci.core.state.Node;
import io.fci.core.state.NodeKeys;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.guard.protocol.Profile;
import io.fci.proto.journal.LogStreamProto.FollowLogResponse;
import io.fci.time.SystemClock;
import io.fci.transport.PeerNetwork;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.netty.NettyServerBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/// Real journals of managed nodes in one JVM, each with the leader's executor. No guards run: a thread for each node
/// reports it up and counts each voter version at once.
final class ManagedLab implements AutoCloseable {
    static final NodeName N1 = new NodeName("n1");
    static final NodeName N2 = new NodeName("n2");
    static final NodeName N3 = new NodeName("n3");
    static final NodeName N4 = new NodeName("n4");
    static final NodeName N5 = new NodeName("n5");

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Path data;
    private final int snapshotEvery;
    private final UUID cluster = UUID.randomUUID();
    private final NodeConfig.Ports ports = Lab.freePorts();
    private final Map<NodeName, Running> running = new ConcurrentSkipListMap<>();
    private final Map<NodeName, VoterChangeExecutor> executors = new HashMap<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Map<NodeName, AtomicInteger> restored = new ConcurrentHashMap<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicInteger groups = new AtomicInteger();
    private Optional<Thread> writer = Optional.empty();
    private volatile boolean writing;
    private boolean executing = true;
    private volatile BiPredicate<NodeName, FollowLogResponse> streamFilter = (_, _) -> true;

    private record Running(RaftJournal journal, PeerNetwork network, Server api, Thread reporter) {}

    /// Founds a cluster on n1.
    ManagedLab(Path data, int snapshotEvery) throws Exception {
        this.data = data;
        this.snapshotEvery = snapshotEvery;
        new DataSetup(config(N1)).markFounder();
        start(N1);
        await("the newest level", () -> node(N1).state().featureLevel() == Feature.NEWEST);
        accept(new Command.EnrolNode(N1, keys(N1), config(N1).addressesOf(N1), Optional.empty()));
    }

    NodeConfig config(NodeName name) {
        var home = data.resolve(name.value());
        var own = new TreeMap<>(Map.of(name, InetAddress.ofLiteral("127.0.1." + name.value().substring(1))));
        return new NodeConfig(new NodeConfig.Identity(cluster, "lab", name, own),
                new NodeConfig.Directories(home, home.resolve("run")), new NodeConfig.Network(ports, List.of(), true),
                NodeConfig.Dns.of("fci.test"), Profile.RELAXED, NodeConfig.SelfFencing.KILL,
                new NodeConfig.Security(Optional.empty(), Optional.empty(), true), NodeConfig.Programs.DEFAULT)
                .asManaged(new NodeConfig.Managed(Optional.empty(), false, new TreeMap<>()));
    }

    private static NodeKeys keys(NodeName name) {
        return new NodeKeys("", false, name.value().substring(1).repeat(64));
    }

    void join(NodeName... names) throws Exception {
        for (var name : names) {
            var token = "a" + name.value().substring(1).repeat(63);
            accept(new Command.CreateJoinToken(token, name, false, false, TIMEOUT.toMillis()));
            accept(new Command.JoinNode(token, keys(name), config(name).addressesOf(name), Optional.empty()));
            new DataSetup(config(name)).markJoiner();
            start(name);
            await(name + " is up", () -> node(name).state().node(name).filter(Node::isUp).isPresent());
        }
    }

    void start(NodeName name) throws Exception {
        var config = config(name);
        var clock = new SystemClock();
        var directory = MemberDirectory.of(config);
        // In a daemon, the member file and the other members supply this.
        if (state().clusterId().isPresent()) {
            directory.offer(KnownMembers.of(state()));
        }
        var network = new PeerNetwork(directory, Optional.empty());
        var journal = new RaftJournal(network, Cluster::apply, clock, Lab.NO_DUTIES,
                why -> failures.add(name + ": " + why), snapshotEvery, Timing.of(config.profile()));
        var revision = new AtomicLong();
        journal.follow(change -> {
            if (revision.getAndSet(change.after().revision()) > change.after().revision()) {
                failures.add(name + ": the state went back");
            }
            if (change instanceof Change.Restored(var state) && state.clusterId().isPresent()) {
                restored.computeIfAbsent(name, _ -> new AtomicInteger()).incrementAndGet();
            }
        });
        var api = NettyServerBuilder.forAddress(new InetSocketAddress(config.address(), ports.api()))
                .addService(journal.forwardService()).addService(journal.logStreamService())
                .intercept(filteringStreams(name)).build().start();
        var reporter = Thread.ofPlatform().daemon().unstarted(() -> report(name, journal));
        running.put(name, new Running(journal, network, api, reporter));
        journal.start();
        startExecutor(name);
        reporter.start();
    }

    /// @param filter given the source, whether a message of a log stream arrives; it may block to delay the message
    void filterStreams(BiPredicate<NodeName, FollowLogResponse> filter) {
        streamFilter = filter;
    }

    private ServerInterceptor filteringStreams(NodeName source) {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
                    ServerCallHandler<Q, A> next) {
                return next.startCall(new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendMessage(A message) {
                        if (!(message instanceof FollowLogResponse streamed) || streamFilter.test(source, streamed)) {
                            super.sendMessage(message);
                        }
                    }
                }, headers);
            }
        };
    }

    private void startExecutor(NodeName name) {
        if (executing) {
            var journal = node(name);
            executors.put(name, new VoterChangeExecutor(name, journal, journal, journal, new SystemClock(),
                    journal.patience(), why -> failures.add(name + ": " + why)));
            executors.get(name).start();
        }
    }

    void stopExecutors() {
        executing = false;
        executors.values().forEach(VoterChangeExecutor::close);
        executors.clear();
    }

    void startExecutors() {
        executing = true;
        running.keySet().forEach(this::startExecutor);
    }

    private void report(NodeName name, RaftJournal journal) {
        boolean current = false;
        while (true) {
            try {
                Thread.sleep(20);
                var state = current ? journal.state() : journal.barrier().get();
                current = true;
                var node = state.node(name);
                if (node.isEmpty() || state.featureLevel() < Feature.NEWEST) {
                    continue;
                }
                long life = node.get().life().last();
                if (!node.get().isUp()) {
                    journal.propose(Proposal.of(
                            new Command.GuardUp(name, name + "-" + life, life, "relaxed", List.of(), List.of()))).get();
                } else if (!node.get().counts().equals(OptionalLong.of(state.voterVersion()))) {
                    journal.propose(Proposal.of(new Command.Counts(name, life, state.voterVersion()))).get();
                }
            } catch (ExecutionException e) {
                // There is no leader at the moment; the next round tries again.
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    void kill(NodeName name) throws InterruptedException {
        var node = running.remove(name);
        node.reporter().interrupt();
        Optional.ofNullable(executors.remove(name)).ifPresent(VoterChangeExecutor::close);
        node.api().shutdownNow();
        node.journal().close();
        node.network().close();
        node.api().awaitTermination();
    }

    void restart(NodeName name) throws Exception {
        kill(name);
        start(name);
    }

    void declareDown(NodeName name) {
        accept(new Command.NodeLost(name, state().nodes().get(name).life().last(),
                new Evidence.Dead("stopped by the test", 0)));
    }

    RaftJournal node(NodeName name) {
        return running.get(name).journal();
    }

    int restored(NodeName name) {
        return restored.getOrDefault(name, new AtomicInteger()).get();
    }

    /// The newest state of any running node.
    State state() {
        return running.values().stream().map(node -> node.journal().state())
                .max(Comparator.comparingLong(State::revision)).orElse(State.EMPTY);
    }

    NodeName leader() {
        var leader = new AtomicReference<Optional<NodeName>>();
        await("a leader", () -> {
            leader.set(running.entrySet().stream().filter(node -> node.getValue().journal().leads())
                    .map(Map.Entry::getKey).findFirst());
            return leader.get().isPresent();
        });
        return leader.get().orElseThrow();
    }

    /// For commands that can be repeated.
    void accept(Command command) {
        var outcome = new AtomicReference<Outcome>();
        await("an outcome of " + command, () -> {
            outcome.set(node(leader()).propose(Proposal.of(command)).exceptionally(_ -> null).join());
            return outcome.get() != null;
        });
        assertThat(outcome.get()).isInstanceOf(Outcome.Accepted.class);
    }

    void promote(NodeName... names) {
        accept(new Command.ChangeVoters(new TreeSet<>(List.of(names)), new TreeSet<>()));
    }

    void demote(NodeName... names) {
        accept(new Command.ChangeVoters(new TreeSet<>(), new TreeSet<>(List.of(names))));
    }

    /// Until the change has settled, exactly these nodes run Raft, and the leader feeds exactly them.
    void awaitVoters(NodeName... names) {
        var voters = Set.of(names);
        await("voters " + voters, () -> {
            var state = state();
            return state.voters().equals(voters) && state.isSettled() && state.membership().wanted().isEmpty()
                    && running.entrySet().stream()
                            .allMatch(node -> node.getValue().journal().runsRaft() == voters.contains(node.getKey()))
                    && running.entrySet().stream().anyMatch(node -> node.getValue().journal().leads()
                            && Sorted.with(new TreeSet<>(node.getValue().journal().followers().keySet()), node.getKey())
                                    .equals(voters));
        });
        awaitContact();
    }

    /// Until every running node has recent contact with a leader, and the leader with a quorum.
    void awaitContact() {
        await("contact on all nodes", () -> running.values().stream().map(Running::journal).allMatch(journal -> {
            long heard = journal.leadership().heardMillisAgo();
            return heard >= 0 && heard < journal.answer().toMillis();
        }));
    }

    /// Creates a group through this node, and remembers that it was acknowledged.
    void write(NodeName through) {
        await("a write through " + through, () -> tryWrite(node(through)));
    }

    private boolean tryWrite(Journal journal) {
        var group = "g" + groups.incrementAndGet();
        if (journal.propose(Asking.create(group)).exceptionally(_ -> null).join() instanceof Outcome.Accepted) {
            if (journal.state().group(new GroupName(group)).isEmpty()) {
                failures.add(group + " was acknowledged before it was applied");
            }
            return acknowledged.add(group);
        }
        return false;
    }

    /// Writes through each node in turn until [#verify].
    void keepWriting() {
        writing = true;
        writer = Optional.of(Thread.ofPlatform().daemon().start(() -> {
            while (writing) {
                running.values().forEach(node -> {
                    tryWrite(node.journal());
                    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
                });
            }
        }));
    }

    /// Every running node sees every acknowledged write behind a barrier, and all have the same state.
    void verify() throws InterruptedException {
        stopWriting();
        running.keySet().forEach(this::write);
        running.forEach((name, node) -> {
            var seen = new AtomicReference<State>();
            await("a barrier on " + name, () -> {
                seen.set(node.journal().barrier().exceptionally(_ -> null).join());
                return seen.get() != null;
            });
            assertThat(seen.get().groups().keySet().stream().map(GroupName::value)).as("groups on %s", name)
                    .containsAll(acknowledged);
        });
        await("equal states",
                () -> running.values().stream().map(node -> node.journal().state()).distinct().count() == 1);
    }

    private void stopWriting() throws InterruptedException {
        writing = false;
        if (writer.isPresent()) {
            writer.get().join();
        }
    }

    void await(String what, Supplier<Boolean> condition) {
        try {
            Lab.await(what, TIMEOUT, () -> !failures.isEmpty() || condition.get());
        } catch (AssertionError e) {
            var nodes = running.entrySet().stream().map(node -> node.getKey() + ": raft="
                    + node.getValue().journal().runsRaft() + " " + node.getValue().journal().leadership()).toList();
            throw new AssertionError(e.getMessage() + "; voters " + state().voters() + ", "
                    + state().membership().voters() + ", " + state().membership().wanted() + ", " + nodes, e);
        }
        assertThat(failures).isEmpty();
    }

    @Override
    public void close() throws InterruptedException {
        stopWriting();
        for (var name : List.copyOf(running.keySet())) {
            kill(name);
        }
    }
}
