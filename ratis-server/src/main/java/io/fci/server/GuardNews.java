package io.fci.server;

import io.fci.cluster.leader.Followers;
import io.fci.cluster.leader.LeadershipTransfer;
import io.fci.cluster.leader.Timekeeper;
import io.fci.cluster.liveness.Losses;
import io.fci.core.state.NodeName;
import io.fci.core.state.Teardown;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.LeasePlaneStatus;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import io.fci.node.Departure;
import io.fci.node.GuardVoice;
import io.fci.node.Monitor;
import io.fci.node.NodeLife;
import io.fci.time.Clock;
import io.fci.transport.guard.GuardEvents;
import io.fci.transport.guard.Remaining;
import io.fci.validate.GuardStatistics;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hands what the guard reports to those whom it concerns.
final class GuardNews implements GuardEvents {
    /// Started to run in the background, a program ends as soon as it has started another one.
    private static final String FOREGROUND = "a program that daemonises must be configured to stay in the foreground,"
            + " or be marked as forking";

    /// While its guard speaks, a leader acts only on what it has seen of its followers for seconds.
    private static final long PEERS_NANOS = 250_000_000;
    private static final Logger LOG = LoggerFactory.getLogger(GuardNews.class);

    private record Concerned(Monitor monitor, NodeLife life, Losses losses, LeadershipTransfer transfer,
            Followers followers,
            Timekeeper timekeeper, GuardVoice voice, Departure departure) {}

    private final Clock clock;
    private final GuardStatistics statistics;
    private final ExpiryKills kills = new ExpiryKills();
    private final List<Consumer<ToDaemon>> listeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> tickListeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Concerned concerned;
    private final List<Consumer<NodeName>> overdueListeners = new CopyOnWriteArrayList<>();
    private volatile Optional<LeaseHealth> health = Optional.empty();
    private volatile boolean leased;
    /// Belongs to the thread that tells how long the guard is quiet.
    private long peersSeenNanos;

    GuardNews(Clock clock) {
        this.clock = clock;
        this.statistics = new GuardStatistics(clock);
        this.peersSeenNanos = clock.monotonicNanos();
    }

    /// Before the link is started: they need the link themselves.
    void tell(Monitor monitor, NodeLife life, Losses losses, LeadershipTransfer transfer, Followers followers,
            Timekeeper timekeeper,
            GuardVoice voice, Departure departure) {
        concerned = new Concerned(monitor, life, losses, transfer, followers, timekeeper, voice, departure);
    }

    /// Passes each message of this type to the listener, on the link's reader thread. The listener must not block.
    <M extends ToDaemon> void on(Class<M> type, Consumer<M> listener) {
        listeners.add(message -> {
            if (type.isInstance(message)) {
                listener.accept(type.cast(message));
            }
        });
    }

    /// Runs the listener once per heartbeat interval, with or without a guard. The listener must not block.
    void onQuiet(Runnable listener) {
        tickListeners.add(listener);
    }

    @Override
    public void received(ToDaemon message) {
        statistics.received(message);
        kills.received(message);
        listeners.forEach(listener -> listener.accept(message));
    }

    /// The listener must not block.
    void onOverdue(Consumer<NodeName> listener) {
        overdueListeners.add(listener);
    }

    @Override
    public void overdue(String node) {
        overdueListeners.forEach(listener -> listener.accept(new NodeName(node)));
    }

    private Concerned concerned() {
        return Objects.requireNonNull(concerned, "the link was started before anybody was there to be told");
    }

    @Override
    public void welcome(UUID guard, long holds, Profile profile, boolean realTime, boolean demoLoopback,
            boolean tunnels,
            List<String> concerns, List<String> voters) {
        LOG.info("Connected to the guard: profile={}{}{}", profile.word(),
                holds == 0 ? "" : " held_incarnation=" + holds,
                concerns.isEmpty() ? "" : " warnings=" + String.join("; ", concerns));
        statistics.connected(profile);
        concerned().life().welcome(guard, holds, profile.word(), tunnels, concerns, voters);
    }

    @Override
    public void leaseHeld(long incarnation, Duration unattended) {
        leased = true;
        concerned().monitor().leaseHeld(incarnation, unattended);
        concerned().departure().back();
    }

    @Override
    public void leaseLost(long incarnation, String why) {
        LOG.warn("Lease lost: incarnation={} reason={}", incarnation, why);
        leased = false;
        concerned().monitor().leaseLost();
        concerned().life().leaseLost(incarnation);
        statistics.leaseLost();
    }

    @Override
    public void tornDown(long incarnation, LeaseLossReason reason, String cause, List<Step> steps) {
        var why = cause + (LivenessWiring.reason(reason).isExpiry() ? kills.clauses(incarnation) : "");
        LOG.warn("The guard stopped all groups: incarnation={} reason={} steps={}", incarnation, why,
                steps.stream().map(s -> s.what() + " " + s.took().toNanos() / 1_000 + " us")
                        .collect(Collectors.joining(", ")));
        concerned().monitor().leaseLost();
        concerned().losses().tornDown(incarnation, LivenessWiring.reason(reason), why);
        concerned().life()
                .tornDown(new Teardown(incarnation, why, steps.stream()
                        .map(step -> new Teardown.Step(step.what(), step.took().toNanos() / 1_000))
                        .toList(), LivenessWiring.reason(reason)));
    }

    @Override
    public void reach(boolean majority, List<String> unanswered) {
        concerned().life().reach(majority, unanswered);
        statistics.reach(unanswered);
    }

    @Override
    public void exited(String group, long epoch, String resource, long pid, int status, int signal) {
        var end = new Remaining.Main(pid, true, status, signal);
        concerned().monitor().exited(group, epoch, resource, end,
                signal == 0 && status == 0 ? "; " + FOREGROUND : "");
    }

    @Override
    public void timeoutExtended(String group, long epoch, String resource, Duration remaining) {
        concerned().monitor().timeoutExtended(group, epoch, resource, remaining);
    }

    @Override
    public void handedOver(String group, long epoch, String resource) {
        concerned().monitor().handedOver(group, epoch, resource);
    }

    @Override
    public void addressLost(String group, long epoch, String resource, InetAddress address) {
        concerned().monitor().addressLost(group, epoch, resource, address.getHostAddress());
        concerned().life().network();
    }

    @Override
    public void silent(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age) {
        concerned().losses().silent(acceptor, acceptorIncarnation, node, incarnation, age);
    }

    @Override
    public void attest(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age) {
        concerned().losses().attest(acceptor, acceptorIncarnation, node, incarnation, age);
    }

    @Override
    public void heard(String acceptor, String node, long incarnation) {
        concerned().losses().heard(acceptor, node, incarnation);
        concerned().life().acknowledged(node, incarnation);
    }

    @Override
    public void dead(String node, long incarnation, LeaseLossReason reason) {
        concerned().losses().dead(node, incarnation, LivenessWiring.reason(reason));
    }

    @Override
    public void quiet(Duration quiet) {
        long now = clock.monotonicNanos();
        if (quiet.isPositive() || now - peersSeenNanos >= PEERS_NANOS) {
            peersSeenNanos = now;
            concerned().transfer().look(quiet);
            concerned().followers().look();
        }
        concerned().timekeeper().look();
        concerned().voice().look(quiet);
        tickListeners.forEach(Runnable::run);
    }

    @Override
    public void superseded() {
        concerned().life().superseded();
    }

    @Override
    public void shutDown(Duration within) {
        concerned().departure().begin(within);
    }

    @Override
    public void health(LeaseHealth newer) {
        health = Optional.of(newer);
        leased = newer.incarnation() != 0;
        statistics.health(newer);
        concerned().life().health(newer);
    }

    @Override
    public void counts(long incarnation, long version) {
        concerned().life().counts(incarnation, version);
    }

    @Override
    public void plane(LeasePlaneStatus status) {
        concerned().life().plane(status);
    }

    /// Whether the guard last reported a lease that is neither lost nor suspended.
    boolean holdsLease() {
        return leased && statistics.suspensions().current().isEmpty();
    }

    GuardStatistics statistics() {
        return statistics;
    }

    /// How this node's lease was kept about a second ago; empty: no guard is there to say.
    Optional<LeaseHealth> health() {
        return health;
    }

    @Override
    public void disconnected(String why) {
        LOG.warn("Connection to the guard closed: reason={}", why);
        health = Optional.empty();
        leased = false;
        statistics.disconnected();
        concerned().monitor().leaseLost();
        concerned().life().disconnected();
    }
}
