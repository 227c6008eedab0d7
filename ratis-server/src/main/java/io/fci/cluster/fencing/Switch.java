package io.fci.cluster.fencing;

import io.fci.core.fencing.FencingOrders.TurnOff;
import io.fci.core.fencing.TurningOff;
import io.fci.core.fencing.TurningOff.Answer;
import io.fci.core.fencing.TurningOff.Step;
import io.fci.core.state.Fencing.Device;
import io.fci.resource.exec.ProgramFailed;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/// Asks and tells the devices of a machine, one after the other. What is asked next, and what the answers prove, says [TurningOff].
final class Switch {
    private static final Duration GLANCE = Duration.ofMillis(20);

    private final FenceAgents agents;
    private final Duration pause;
    private final Duration doubt;

    /// @param pause between two looks at a device
    /// @param doubt how long a machine that is off may still count as up, at most: until its lease is over
    Switch(FenceAgents agents, Duration pause, Duration doubt) {
        this.agents = agents;
        this.pause = pause;
        this.doubt = doubt;
    }

    /// @param wanted whether the order still stands
    /// @throws AgentFailed with the device's name: nothing is known about the node then
    void turnOff(TurnOff order, FencedMachine target, BooleanSupplier wanted)
            throws ProgramFailed, InterruptedException {
        var attempt = new TurningOff(order, target::wasSeenOn);
        var step = attempt.begin(wanted.getAsBoolean());
        while (!(step instanceof Step.Over(var failure))) {
            var answer = answer(step, target);
            step = attempt.next(answer, wanted.getAsBoolean());
        }
        if (failure.isPresent()) {
            throw new ProgramFailed(failure.get());
        }
    }

    private Answer answer(Step step, FencedMachine target) throws InterruptedException {
        try {
            return switch (step) {
                case Step.Describe(var device) -> describe(device);
                case Step.Look(var device, var first) -> {
                    boolean on = agents.status(device, target) != FenceAgents.Power.OFF;
                    if (on && first) {
                        target.seenOn(device);
                    }
                    yield new Answer.Plug(on);
                }
                case Step.Off(var device) -> {
                    agents.off(device, target);
                    yield new Answer.Done();
                }
                case Step.Pause _ -> {
                    Thread.sleep(pause);
                    yield new Answer.Done();
                }
                case Step.Listen _ -> new Answer.Heard(outlives(target, target.life()));
                case Step.Over _ -> throw new IllegalArgumentException("nothing is asked any more");
            };
        } catch (ProgramFailed e) {
            return new Answer.Failed(String.valueOf(e.getMessage()));
        }
    }

    private Answer describe(Device device) throws ProgramFailed, InterruptedException {
        var metadata = agents.metadata(device.agent());
        return new Answer.Description(PowerFencing.objection(device, metadata), metadata.can("status"),
                PowerFencing.hearsTheMachine(device.agent()));
    }

    /// Whether the life goes on for longer than it could if the machine were off.
    private boolean outlives(FencedMachine target, OptionalLong life) throws InterruptedException {
        for (var waited = Duration.ZERO; life.isPresent() && target.life().equals(life); waited = waited.plus(GLANCE)) {
            if (waited.compareTo(doubt) >= 0) {
                return true;
            }
            Thread.sleep(GLANCE);
        }
        return false;
    }

    /// Devices that are configured to do so turn the node on again.
    ///
    /// @return what went wrong, of the first that failed
    Optional<Problem> turnOn(TurnOff order, FencedMachine target) throws InterruptedException {
        for (var device : order.devices()) {
            if (device.powerOn()) {
                try {
                    agents.on(device, target);
                } catch (ProgramFailed e) {
                    return Optional.of(new Problem(device, "the node could not be turned on again: " + e.getMessage()));
                }
            }
        }
        return Optional.empty();
    }

    record Problem(Device device, String why) {}

    /// Whether the device would work.
    ///
    /// @return one clause why not; empty: it would
    Optional<String> test(Device device, FencedMachine target) throws InterruptedException {
        try {
            var metadata = agents.metadata(device.agent());
            var objection = FenceAgents.objection(device, metadata);
            if (objection.isPresent()) {
                return objection;
            }
            if (!metadata.can("status")) {
                agents.monitor(device, target);
                return Optional.empty();
            }
            return testPlug(device, target);
        } catch (ProgramFailed e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> testPlug(Device device, FencedMachine target)
            throws ProgramFailed, InterruptedException {
        // Before the device is asked: the machine may just be dying.
        var life = target.life();
        if (agents.status(device, target) == FenceAgents.Power.ON) {
            return Optional.empty();
        }
        if (outlives(target, life) && agents.status(device, target) == FenceAgents.Power.OFF) {
            return Optional
                    .of("its plug is off while " + target.name() + " is up: it is the plug of another machine, or "
                            + target.name() + " has power from elsewhere");
        }
        return target.wasSeenOn(device) ? Optional.empty() : Optional.of(TurningOff.unknownPlug(target.name()));
    }
}
