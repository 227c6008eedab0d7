package io.fci.node.copy;

import io.fci.consensus.Journal;
import io.fci.copy.wire.PostgresWire;
import io.fci.core.replication.CopyGoal;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replicated;
import io.fci.core.state.Replication;
import io.fci.core.state.ResourceKind;
import io.fci.resource.Ending;
import io.fci.time.BackgroundTask;
import io.fci.time.PausableClock;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a [CopyController] its thread and its socket, and lets the agents wait for it. Thread-safe.
final class CopyKeeper implements CopyLink.Receiver, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CopyKeeper.class);

    private final Context context;
    private final GroupName name;
    private final CopyLink listener;
    private final BackgroundTask task;
    private final CopyController controller;

    /// @param current whether the state is recent enough to act on
    record Context(NodeName self, Journal journal, Hands hands, CopyLink.Factory links, PausableClock clock,
            BooleanSupplier current,
            Consumer<Throwable> fatal) {}

    CopyKeeper(Context context, GroupName name) {
        this.context = context;
        this.name = name;
        this.listener = context.links().create(name, this::users, this);
        this.task = new BackgroundTask("copy " + name, context.fatal());
        this.controller = new CopyController(new CopyController.Context(context.self(), context.journal()::state,
                context.current(), context.journal()::propose, context.clock()), name, newSecret(), task::wake);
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

    void wake() {
        task.wake();
    }

    synchronized Optional<CopyStatus> status() {
        return controller.status();
    }

    synchronized boolean servesReads(OptionalLong maxLagBytes) {
        return controller.servesReads(maxLagBytes);
    }

    synchronized boolean isSaving() {
        return controller.isSaving();
    }

    /// @return the variables with which the process connects
    synchronized Map<String, String> supervise(Ending ending) {
        controller.supervise(ending);
        var variables = new TreeMap<>(listener.environment());
        if (context.journal().state().group(name).flatMap(group -> group.spec().replicated())
                .filter(each -> each.engine() instanceof Replicated.Postgresql).isPresent()) {
            variables.put(PostgresWire.FILTER_VARIABLE, PostgresWire.FILTER_REQUEST);
        }
        return variables;
    }

    @Override
    public synchronized void connected(boolean next) {
        controller.connected(next);
    }

    @Override
    public synchronized void received(CopyStatus status) {
        controller.received(status);
    }

    private Duration step() {
        // The socket may block, and the monitor must not wait for that.
        decide().ifPresent(listener::send);
        haltIfUndemoted();
        synchronized (this) {
            return controller.pause();
        }
    }

    private void haltIfUndemoted() {
        synchronized (this) {
            if (!controller.mustHalt()) {
                return;
            }
        }
        try {
            halt();
        } catch (HandsRefused e) {
            LOG.warn("Cannot kill a copy that was not demoted, trying again: group={} error={}", name, e.getMessage());
        }
    }

    private synchronized Optional<CopyGoal> decide() {
        notifyAll();
        return controller.decide();
    }

    /// @param ending is ended if the role fails
    synchronized void beginRole(long epoch, Ending ending) {
        controller.beginRole(epoch, ending);
    }

    synchronized void awaitServing(Ending ending) throws InterruptedException {
        while (controller.isStarting(ending)) {
            wait(CopyController.INTERVAL.toMillis());
        }
    }

    synchronized void prepareStop(long epoch, Duration limit) throws InterruptedException {
        var deadline = controller.beginPreparation(epoch, limit);
        while (deadline.isPresent() && controller.advancePreparation(epoch, deadline.getAsLong())) {
            wait(CopyController.INTERVAL.toMillis());
        }
    }

    /// Returns when the copy is demoted or killed.
    void demote(long epoch) throws InterruptedException, HandsRefused {
        if (!awaitDemotion(epoch)) {
            halt();
        }
    }

    /// Only the copy's restart needs its exit, which a stalled volume can delay for any time.
    private void halt() throws HandsRefused {
        var child = child();
        var owner = child.flatMap(Group::owner);
        if (owner.isPresent()) {
            LOG.debug("Killing a copy that was not demoted: group={}", name);
            context.hands().halt(
                    new GroupClaim(owner.get().incarnation(), child.get().name().value(), owner.get().epoch()),
                    child.get().resources().firstKey().value());
            synchronized (this) {
                controller.halted();
            }
        }
    }

    private synchronized boolean awaitDemotion(long epoch) throws InterruptedException {
        long began = controller.beginDemotion(epoch);
        var demotion = controller.demotion(epoch, began);
        while (demotion == CopyController.Demotion.PENDING) {
            wait(CopyController.DEMOTION_POLL_MILLIS);
            demotion = controller.demotion(epoch, began);
        }
        return demotion == CopyController.Demotion.DONE;
    }

    @Override
    public void close() {
        listener.close();
        task.close();
    }
}
