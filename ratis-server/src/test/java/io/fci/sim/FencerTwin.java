package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.command.Proposal;
import io.fci.core.fencing.FencingOrders;
import io.fci.core.fencing.FencingOrders.TurnOff;
import io.fci.core.fencing.FencingSchedule;
import io.fci.core.fencing.TurningOff;
import io.fci.core.fencing.TurningOff.Answer;
import io.fci.core.fencing.TurningOff.Step;
import io.fci.core.state.Fencing;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.Optional;

/// The thread of a daemon's fencer: brings what devices answer to the real [TurningOff], and what came of it to the log until that has it.
public final class FencerTwin {
    /// Says truly that it is off: the port.
    public static final String PORT = "fence_port";

    private static final String THREAD = "fence";
    private static final long TICK = 500 * Timeline.MILLI;
    private static final long AGAIN = Timeline.SECOND;
    private static final long STILL_UP = 30 * Timeline.SECOND;

    private final World world;
    private final Host host;
    private final DaemonTwin daemon;
    private final FencingSchedule schedule = new FencingSchedule();
    private FencingOrders orders = FencingOrders.NONE;
    private boolean ready;

    FencerTwin(World world, Host host, DaemonTwin daemon) {
        this.world = world;
        this.host = host;
        this.daemon = daemon;
        daemon.replica.follow(this::look);
    }

    /// Once everything acknowledged before is applied: an order of yesterday must not turn anything off.
    void ready() {
        if (world.outfit == Outfit.FENCED) {
            ready = true;
            look(daemon.replica.state());
            tick();
        }
    }

    private void look(State state) {
        var next = ready ? FencingOrders.of(state, host.name) : orders;
        if (!next.equals(orders)) {
            orders = next;
            schedule.take(next, host.clock.millis());
            begin();
        }
    }

    private void tick() {
        daemon.alive.after(THREAD, TICK, () -> {
            begin();
            tick();
        });
    }

    private void begin() {
        var due = schedule.due(host.clock.millis());
        // What a device would say of itself is seen when it is used.
        due.trials().forEach(trial -> schedule.tested(trial, true, host.clock.millis()));
        for (var order : due.turnOffs()) {
            world.note(host + " turns " + order.target() + " off, attempt " + order.attempt());
            var attempt = new TurningOff(order, device -> wasSeenOn(order.target(), device));
            take(order, attempt, attempt.begin(true));
        }
    }

    private void take(TurnOff order, TurningOff attempt, Step step) {
        var power = world.host(order.target()).power;
        switch (step) {
            case Step.Describe(var device) -> answer(order, attempt, described(device));
            case Step.Look(var device, var first) -> {
                boolean on = !power.isOff() && (first || asksForTheState(device));
                if (on && first) {
                    seenOn(order.target(), device);
                }
                answer(order, attempt, new Answer.Plug(on));
            }
            case Step.Off(var device) when device.agent().equals(PORT) -> answer(order, attempt, new Answer.Done());
            case Step.Off _ -> power.off(done -> daemon.alive.now(THREAD,
                    () -> answer(order, attempt, done ? new Answer.Done() : new Answer.Failed("no answer"))));
            case Step.Pause _ ->
                daemon.alive.after(THREAD, AGAIN, () -> answer(order, attempt, new Answer.Done()));
            case Step.Listen _ -> listen(order, attempt, life(order.target()), host.clock.now() + STILL_UP);
            case Step.Over(var failure) -> tell(order, failure);
        }
    }

    private void answer(TurnOff order, TurningOff attempt, Answer answer) {
        take(order, attempt, attempt.next(answer, schedule.stands(order)));
    }

    private Answer described(Fencing.Device device) {
        boolean cuts = device.agent().equals(PORT) && world.keeps(Rule.A_CLOSED_PORT_PROVES_NOTHING);
        return new Answer.Description(
                cuts ? Optional.of("only cuts a machine off and leaves it running") : Optional.empty(), true, false);
    }

    /// A port that was closed is closed.
    private boolean asksForTheState(Fencing.Device device) {
        return !device.agent().equals(PORT) && world.keeps(Rule.A_DEVICE_IS_ASKED_FOR_THE_STATE);
    }

    private void listen(TurnOff order, TurningOff attempt, Optional<Long> life, long end) {
        boolean still = life.isPresent() && life(order.target()).equals(life);
        if (still && host.clock.now() < end) {
            daemon.alive.after(THREAD, TICK, () -> listen(order, attempt, life, end));
        } else {
            answer(order, attempt, new Answer.Heard(still));
        }
    }

    private Optional<Long> life(NodeName node) {
        return daemon.replica.state().node(node).filter(Node::isUp).map(it -> it.life().last());
    }

    private boolean wasSeenOn(NodeName target, Fencing.Device device) {
        return daemon.replica.state().node(target)
                .flatMap(node -> Optional.ofNullable(node.fencing().tests().get(device.id())))
                .filter(test -> test.failure().isEmpty()).isPresent();
    }

    private void seenOn(NodeName target, Fencing.Device device) {
        daemon.replica.state().node(target)
                .map(node -> new Command.FenceTested(target, node.fencing().generation(), device.id(), host.name,
                        Optional.empty()))
                .ifPresent(command -> daemon.replica.propose(Proposal.of(command), _ -> {}));
    }

    private void tell(TurnOff order, Optional<String> failure) {
        if (!schedule.stands(order)) {
            return;
        }
        var command = failure
                .<Command>map(why -> new Command.FenceFailed(order.target(), order.incarnation(), order.order(),
                        host.name, why))
                .orElseGet(
                        () -> new Command.NodeLost(order.target(), order.incarnation(), new Evidence.Fenced(host.name,
                                order.order(), order.devices().stream().map(Fencing.Device::id).toList(), 0)));
        daemon.replica.propose(Proposal.of(command), outcome -> {
            if (outcome.isEmpty()) {
                daemon.alive.after(THREAD, AGAIN, () -> tell(order, failure));
            }
        });
    }
}
