package io.fci.cluster.fencing;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.fencing.FencingOrders;
import io.fci.core.fencing.FencingOrders.Trial;
import io.fci.core.fencing.FencingOrders.TurnOff;
import io.fci.core.fencing.FencingSchedule;
import io.fci.core.state.Fencing;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.resource.exec.ProgramFailed;
import io.fci.time.BackgroundTask;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out what the state asks of this node about fencing, and tells the log what came of it. One thread owns it;
/// agents run on threads of their own, because they may take minutes.
public final class Fencer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Fencer.class);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(1);

    /// With every profile the lease of a machine that is off is over long before.
    private static final Duration STILL_UP = Duration.ofSeconds(30);

    private final NodeName self;
    private final Journal journal;
    private final Clock clock;
    private final Switch devices;
    private final FencingSchedule schedule = new FencingSchedule();
    private final LinkedBlockingQueue<Runnable> inbox = new LinkedBlockingQueue<>();
    private final BackgroundTask task = new BackgroundTask("fci-fence").onPlatformThread();
    private final Journal.Subscription subscription;
    /// What runs agents now; tests with the node that they are about.
    private final Set<Thread> working = ConcurrentHashMap.newKeySet();
    private final Map<Thread, NodeName> testing = new ConcurrentHashMap<>();
    private volatile FencingOrders orders = FencingOrders.NONE;
    private volatile boolean closed;

    /// @param failure empty: every device confirmed
    private record Result(Optional<String> failure, long elapsedMillis) {}

    public Fencer(NodeName self, Journal journal, FenceAgents agents, Clock clock) {
        this.self = self;
        this.journal = journal;
        this.clock = clock;
        this.devices = new Switch(agents, LOOK_AGAIN, STILL_UP);
        this.subscription = journal.follow(change -> look(change.after()));
    }

    /// Once everything acknowledged before is applied here: an order of yesterday must not turn anything off.
    public void start() {
        task.start(Duration.ZERO, this::step);
    }

    /// Called on the applying thread; nearly always nothing has changed.
    private void look(State state) {
        var next = FencingOrders.of(state, self);
        if (!next.equals(orders)) {
            orders = next;
            inbox.add(() -> schedule.take(next, now()));
        }
    }

    private long now() {
        return clock.monotonicNanos() / 1_000_000;
    }

    private Duration step() throws InterruptedException {
        try {
            var news = inbox.poll(TICK.toMillis(), TimeUnit.MILLISECONDS);
            for (; news != null; news = inbox.poll()) {
                news.run();
            }
            var due = schedule.due(now());
            due.turnOffs().forEach(this::turnOff);
            due.trials().forEach(this::test);
        } catch (RuntimeException e) {
            LOG.error("Unexpected error in the fencing loop; continuing", e);
        }
        return Duration.ZERO;
    }

    private void turnOff(TurnOff order) {
        LOG.warn("Powering off node: node={} incarnation={} attempt={}", order.target(), order.incarnation(),
                order.attempt());
        // Many devices talk to one at a time, and a test can wait.
        testing.forEach((thread, about) -> {
            if (about.equals(order.target())) {
                thread.interrupt();
            }
        });
        work("fci-fence-" + order.target(), () -> {
            long begin = now();
            Optional<String> failure;
            try {
                devices.turnOff(order, machine(order.target()), () -> orders.turnOffs().contains(order));
                failure = Optional.empty();
            } catch (ProgramFailed e) {
                failure = Optional.of(String.valueOf(e.getMessage()));
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.error("Fencing failed with an internal error: node={}", order.target(), e);
                failure = Optional.of("internal error: " + e);
            }
            var result = new Result(failure, now() - begin);
            LOG.warn("Fencing finished: node={} elapsed_ms={} confirmed_off={}", order.target(), result.elapsedMillis(),
                    failure.map(why -> "false error=" + why).orElse("true"));
            inbox.add(() -> tell(order, result));
        });
    }

    /// Until the log has it: what was confirmed stays true, and what failed has to be tried again.
    private void tell(TurnOff order, Result result) {
        if (!schedule.stands(order) || closed) {
            return;
        }
        var command = result.failure()
                .<Command>map(why -> new Command.FenceFailed(order.target(), order.incarnation(), order.order(), self,
                        why))
                .orElseGet(() -> new Command.NodeLost(order.target(), order.incarnation(),
                        new Evidence.Fenced(self, order.order(),
                                order.devices().stream().map(Fencing.Device::id).toList(), result.elapsedMillis())));
        journal.propose(Proposal.of(command)).whenComplete((outcome, failed) -> {
            if (failed != null) {
                LOG.info("Could not commit the fencing result yet: node={} error={}", order.target(),
                        failed.getMessage());
                CompletableFuture.delayedExecutor(LOOK_AGAIN.toMillis(), TimeUnit.MILLISECONDS, inbox::add)
                        .execute(() -> tell(order, result));
            } else if (outcome instanceof Outcome.Refused(var refusal)) {
                LOG.info("Fencing result rejected: node={} reason={}", order.target(), refusal.message());
            } else if (result.failure().isEmpty()) {
                turnOn(order);
            }
        });
    }

    private void turnOn(TurnOff order) {
        work("fci-fence-" + order.target() + "-on", () -> {
            try {
                devices.turnOn(order, machine(order.target())).ifPresent(problem -> {
                    LOG.error("Could not power on the fenced node: node={} device={} error={}", order.target(),
                            problem.device().id(), problem.why());
                    found(order.target(), problem.device(), Optional.of(problem.why()));
                });
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void test(Trial trial) {
        work("fci-fence-test", () -> {
            testing.put(Thread.currentThread(), trial.target());
            try {
                var failure = devices.test(trial.device(), machine(trial.target()));
                inbox.add(() -> {
                    schedule.tested(trial, failure.isEmpty(), now());
                    report(trial, failure);
                });
            } catch (InterruptedException e) {
                LOG.info("Fencing device test postponed: device={}", trial.device().id());
                inbox.add(() -> schedule.tested(trial, false, now()));
            } catch (RuntimeException e) {
                LOG.error("Fencing device test failed with an internal error: device={}", trial.device().id(), e);
                inbox.add(() -> schedule.tested(trial, false, now()));
            } finally {
                testing.remove(Thread.currentThread());
            }
        });
    }

    private void work(String name, Runnable job) {
        var thread = Thread.ofVirtual().name(name).unstarted(() -> {
            try {
                job.run();
            } finally {
                working.remove(Thread.currentThread());
            }
        });
        working.add(thread);
        thread.start();
    }

    private FencedMachine machine(NodeName name) {
        return FencedMachine.of(journal, name, device -> found(name, device, Optional.empty()));
    }

    /// What using a device showed is as good as a test.
    private void found(NodeName target, Fencing.Device device, Optional<String> failure) {
        journal.state().node(target)
                .map(node -> new Trial(target, node.fencing().generation(), device))
                .ifPresent(trial -> report(trial, failure));
    }

    /// Only news: a device that works for years leaves one entry in the log.
    private void report(Trial trial, Optional<String> failure) {
        var known = journal.state().node(trial.target())
                .flatMap(node -> Optional.ofNullable(node.fencing().tests().get(trial.device().id())));
        if (known.isPresent() && known.get().failure().isPresent() == failure.isPresent()) {
            return;
        }
        failure.ifPresent(why -> LOG.error("Fencing device test failed: device={} node={} error={}",
                trial.device().id(), trial.target(), why));
        journal.propose(
                Proposal.of(new Command.FenceTested(trial.target(), trial.generation(), trial.device().id(), self,
                        failure)))
                .whenComplete((outcome, failed) -> {
                    if (failed != null) {
                        LOG.info(
                                "Could not commit the test result; retrying after the next test: device={} error={}",
                                trial.device().id(), failed.getMessage());
                    }
                });
    }

    @Override
    public void close() {
        closed = true;
        subscription.close();
        task.close();
        // Their agents end with them.
        working.forEach(Thread::interrupt);
    }
}
