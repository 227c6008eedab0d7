package io.fci.node.copy;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.reconcile.Orders;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyGoals;
import io.fci.core.replication.CopyGoals.RoleStep;
import io.fci.core.replication.CopyStatus;
import io.fci.core.replication.CopySupervisor;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replication;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.State;
import io.fci.resource.Ending;
import io.fci.time.BackgroundTask;
import io.fci.time.PausableClock;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [CopySupervisor] of one group's copy on this node: it passes the goal to the copy, and the copy's reports
/// and changes of the set to the log. Thread-safe.
final class CopyKeeper implements CopyListener.Receiver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CopyKeeper.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long RETRY_MILLIS = SerialProposer.RETRY_MILLIS;
    private static final long MAX_PREPARATION_MILLIS = 30_000;
    /// A copy connects within this time if it runs at all.
    private static final long CONNECT_MILLIS = 1_000;

    private final Context context;
    private final GroupName name;
    private final CopyListener listener;
    private final BackgroundTask task;
    private final Replication.Secret secret = newSecret();
    private final SerialProposer reports;
    private final SerialProposer changes;
    private final SerialProposer preparations;
    private final RoleProgress role;
    private CopySupervisor supervisor;
    private boolean connected;
    private long pausedNanos;
    private Optional<CopyGoal> sent = Optional.empty();
    private Optional<Ending> process = Optional.empty();

    /// @param current whether the state is recent enough to act on
    record Context(NodeName self, Journal journal, Hands hands, Path sockets, PausableClock clock,
            BooleanSupplier current,
            Consumer<Throwable> fatal) {}

    CopyKeeper(Context context, GroupName name) {
        this.context = context;
        this.name = name;
        this.supervisor = new CopySupervisor(context.self(), now());
        this.listener = new CopyListener(context.sockets(), name, this::users, this, context.fatal());
        this.task = new BackgroundTask("copy " + name, context.fatal());
        this.reports = new SerialProposer(context.journal(), this::now, task::wake);
        this.changes = new SerialProposer(context.journal(), this::now, task::wake);
        this.preparations = new SerialProposer(context.journal(), this::now, task::wake);
        this.role = new RoleProgress(context.self());
    }

    CopyKeeper start() {
        listener.start();
        task.start(Duration.ZERO, this::step);
        return this;
    }

    private static Replication.Secret newSecret() {
        var bytes = new byte[32];
        new SecureRandom().nextBytes(bytes);
        return new Replication.Secret(HexFormat.of().formatHex(bytes));
    }

    /// A guard without privileges runs everything as the daemon's user.
    private List<String> users() {
        return child()
                .flatMap(child -> child.inEffect().resources().getFirst().kind() instanceof ResourceKind.Process copy
                        ? copy.user()
                        : Optional.empty())
                .map(List::of).orElse(List.of("0", System.getProperty("user.name")));
    }

    private Optional<Group> child() {
        return context.journal().state().group(name.on(context.self()));
    }

    private static Optional<Group> replicated(State state, GroupName name) {
        return state.group(name).filter(group -> group.spec().role().isPresent());
    }

    private Optional<Group> group() {
        return replicated(context.journal().state(), name);
    }

    void wake() {
        task.wake();
    }

    synchronized Optional<CopyStatus> status() {
        return supervisor.status().filter(_ -> connected);
    }

    /// @return the socket to which the process connects
    synchronized Path supervise(Ending ending) {
        process.flatMap(Ending::how).ifPresent(role::processReplaced);
        process = Optional.of(ending);
        if (!connected) {
            supervisor = new CopySupervisor(context.self(), now());
        }
        return listener.path();
    }

    @Override
    public synchronized void connected(boolean next) {
        connected = next;
        sent = Optional.empty();
        if (next) {
            supervisor = new CopySupervisor(context.self(), now());
        }
        task.wake();
    }

    @Override
    public synchronized void received(CopyStatus status) {
        notePause();
        group().ifPresent(group -> supervisor.observe(group, status, now()));
        task.wake();
    }

    private void notePause() {
        if (context.clock().pausedSince(pausedNanos)) {
            pausedNanos = context.clock().pausedNanos();
            supervisor.paused();
        }
    }

    private Duration step() {
        // The socket may block, and the monitor must not wait for that.
        decide().ifPresent(listener::send);
        return reports.awaitsRetry() || changes.awaitsRetry() ? Duration.ofMillis(RETRY_MILLIS) : INTERVAL;
    }

    /// @return a goal that the copy does not have yet
    private synchronized Optional<CopyGoal> decide() {
        // Asked before the state is read, which then includes the proposals that are over.
        boolean mayReport = reports.isFree();
        boolean mayChange = changes.isFree();
        var state = context.journal().state();
        var found = replicated(state, name).filter(_ -> context.current().getAsBoolean());
        notifyAll();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var group = found.get();
        notePause();
        var step = role.stepOf(group);
        if (mayReport) {
            supervisor.report(state, group, secret, now()).ifPresent(report -> {
                supervisor.reported(now());
                reports.propose(report);
            });
        }
        if (mayChange && connected && step != RoleStep.STOPPED) {
            supervisor.changeOfSet(state, group, now()).ifPresent(changes::propose);
        }
        detectFailures(state, group);
        var goal = Optional.of(CopyGoals.of(state, group, context.self(), step))
                .filter(each -> status().isPresent() && !sent.equals(Optional.of(each)));
        sent = goal.isPresent() ? goal : sent;
        return goal;
    }

    private void detectFailures(State state, Group group) {
        var child = ChildGroups.on(state, group, context.self()).filter(RoleProgress::runs);
        var orders = Orders.of(state, context.self(), name.on(context.self()));
        boolean maintained = child
                .filter(each -> orders.maintains(new EpochKey(each.name(), each.owner().orElseThrow().epoch()),
                        each.resources().firstKey()))
                .isPresent();
        if (child.isPresent() && !maintained && group.holds().maintained().isEmpty()) {
            supervisor.hang(group, now()).ifPresent(why -> process.ifPresent(ending -> ending.end(why)));
        }
        if (role.shouldServe(group)) {
            process.flatMap(Ending::how).filter(_ -> !supervisor.isDemoted(group))
                    .or(() -> supervisor.roleFailure(state, group))
                    .or(() -> Optional.of("its copy has stopped").filter(_ -> child.isEmpty()))
                    .ifPresent(role::fail);
        }
    }

    /// @param ending is ended if the role fails
    synchronized void beginRole(long epoch, Ending ending) {
        role.begin(epoch, ending);
        task.wake();
    }

    /// Not bounded: the role waits for as long as the set needs a copy that is away. The supervisor bounds the
    /// promotion.
    synchronized void awaitServing(Ending ending) throws InterruptedException {
        while (ending.how().isEmpty() && group().filter(supervisor::isServing).isEmpty()) {
            wait(INTERVAL.toMillis());
        }
    }

    synchronized void prepareStop(long epoch, Duration limit) throws InterruptedException {
        if (group().filter(group -> role.mayPrepare(context.journal().state(), group, epoch)).isEmpty()) {
            return;
        }
        long deadline = role.leave(now()) + Math.min(limit.toMillis(), MAX_PREPARATION_MILLIS);
        task.wake();
        while (role.isLeaving() && now() < deadline && servingPrimary().filter(each -> !each.prepared()).isPresent()) {
            wait(INTERVAL.toMillis());
        }
        if (role.isLeaving() && role.finishPreparation() && servingPrimary().isPresent()) {
            // If this is lost, the recorded outage includes the preparation.
            preparations.propose(new Command.PrimaryPrepared(name, context.self(), epoch));
        }
    }

    private Optional<CopyStatus.Primary> servingPrimary() {
        return status().filter(status -> status.trouble().isEmpty())
                .flatMap(CopyStatus::primary).filter(CopyStatus.Primary::acknowledged);
    }

    /// Returns when the copy is demoted or killed.
    void demote(long epoch) throws InterruptedException, HandsRefused {
        if (awaitDemotion(epoch)) {
            return;
        }
        var child = child();
        var owner = child.flatMap(Group::owner);
        if (owner.isPresent()) {
            LOG.debug("Killing a copy that was not demoted: group={}", name);
            context.hands().kill(
                    new GroupClaim(owner.get().incarnation(), child.get().name().value(), owner.get().epoch()),
                    child.get().resources().firstKey().value());
        }
    }

    private synchronized boolean awaitDemotion(long epoch) throws InterruptedException {
        role.stop(epoch);
        task.wake();
        long began = now();
        while (!role.hasExited(epoch)
                && group().filter(group -> role.owns(group, epoch) && !supervisor.isDemoted(group)).isPresent()) {
            if (process.flatMap(Ending::how).isPresent()
                    || now() - began >= (connected ? CopySupervisor.FAILURE_MILLIS : CONNECT_MILLIS)) {
                process.ifPresent(ending -> ending.end("it could not be demoted"));
                return false;
            }
            wait(RETRY_MILLIS);
        }
        return true;
    }

    private long now() {
        return context.clock().monotonicNanos() / 1_000_000;
    }

    @Override
    public void close() {
        listener.close();
        task.close();
    }
}
