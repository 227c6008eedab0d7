package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.reconcile.Result;
import io.fci.core.replication.CopyStatus;
import io.fci.core.state.Replication;
import io.fci.node.copy.CopyController;
import io.fci.resource.Ending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// The threads around a daemon's real [CopyController]: its task, its socket, and the agents that wait for it.
final class CopyKeeperTwin {
    private static final String SOCKET = "copy-socket";

    final CopyController controller;
    private final Database database;
    private final DaemonTwin daemon;
    private final WorkerTwin task;
    private final List<Runnable> waiting = new ArrayList<>();
    private Optional<CopyProgramTwin> program = Optional.empty();
    private boolean current;
    private boolean halting;

    CopyKeeperTwin(Database database, DaemonTwin daemon) {
        this.database = database;
        this.daemon = daemon;
        this.current = !database.world.keeps(Rule.R6_A_NEW_DAEMON_CATCHES_UP_FIRST);
        this.task = new WorkerTwin(daemon.alive, database.dice, this::step);
        this.controller = new CopyController(
                new CopyController.Context(daemon.host.name, daemon.replica::state, () -> current, this::propose,
                        daemon.timers),
                Database.GROUP, new Replication.Secret(database.newId("secret")), task::wake);
        daemon.replica.follow(_ -> task.wake());
    }

    /// The daemon has applied its barrier.
    void ready() {
        current = true;
        task.wake();
    }

    private CompletionStage<Outcome> propose(Proposal proposal) {
        if (proposal.command() instanceof Command.SetCopies change) {
            database.oracle.proposed(daemon.replica.state(), change);
        }
        var answer = new CompletableFuture<Outcome>();
        daemon.replica.propose(proposal,
                outcome -> outcome.ifPresentOrElse(answer::complete, () -> answer.cancel(false)));
        return answer;
    }

    void connection(Optional<CopyProgramTwin> next) {
        daemon.alive.now(SOCKET, () -> {
            program = next;
            controller.connected(next.isPresent());
        });
    }

    void receive(CopyStatus status) {
        daemon.alive.now(SOCKET, () -> controller.received(status));
    }

    private long step() {
        controller.decide().ifPresent(goal -> program.ifPresent(it -> it.receive(goal)));
        if (controller.mustHalt() && !halting) {
            halting = true;
            killCopy(_ -> halting = false);
        }
        var notified = List.copyOf(waiting);
        waiting.clear();
        notified.forEach(Runnable::run);
        return controller.pause().toNanos();
    }

    private void waitWhile(AgentTwin.Doing step, BooleanSupplier condition, Runnable then) {
        if (!step.goesOn()) {
            return;
        }
        if (condition.getAsBoolean()) {
            waiting.add(() -> waitWhile(step, condition, then));
        } else {
            then.run();
        }
    }

    AgentTwin.Doing startRole(long epoch, Ending ending) {
        return new AgentTwin.Doing() {
            @Override
            void run() {
                controller.beginRole(epoch, ending);
                waitWhile(this, () -> controller.isStarting(ending),
                        () -> end(ending.how().<Result>map(Result.Failed::new).orElse(Result.done())));
            }
        };
    }

    /// Every stop of a resource of the group waits for the primary's preparation.
    AgentTwin.Doing afterPreparation(long epoch, long allowedMillis, AgentTwin.Doing stop) {
        return new AgentTwin.Doing() {
            @Override
            void run() {
                controller.beginPreparation(epoch, Duration.ofMillis(allowedMillis))
                        .ifPresentOrElse(this::await, () -> stop.begin(this::end));
            }

            private void await(long deadline) {
                waitWhile(this, () -> controller.advancePreparation(epoch, deadline), () -> stop.begin(this::end));
            }

            @Override
            void interrupt() {
                super.interrupt();
                stop.interrupt();
            }
        };
    }

    AgentTwin.Doing stopRole(long epoch) {
        return new AgentTwin.Doing() {
            @Override
            void run() {
                poll(controller.beginDemotion(epoch));
            }

            private void poll(long began) {
                if (goesOn()) {
                    switch (controller.demotion(epoch, began)) {
                        case PENDING -> daemon.alive.after(this, CopyController.DEMOTION_POLL_MILLIS * Timeline.MILLI,
                                () -> poll(began));
                        case DONE -> end(Result.done());
                        case FAILED -> killCopy(this::end);
                    }
                }
            }
        };
    }

    private void killCopy(Consumer<Result> then) {
        var child = daemon.replica.state().group(Database.GROUP.on(daemon.host.name)).orElseThrow();
        child.owner().ifPresentOrElse(
                owner -> AgentTwin.Doing.of(daemon, (hands, reply) -> hands.halt(owner.incarnation(),
                        new EpochKey(child.name(), owner.epoch()), child.resources().firstKey(), reply))
                        .begin(result -> {
                            if (result instanceof Result.Done) {
                                controller.halted();
                            }
                            then.accept(result);
                        }),
                () -> then.accept(Result.done()));
    }
}
