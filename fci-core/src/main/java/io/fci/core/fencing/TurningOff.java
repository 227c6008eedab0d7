package io.fci.core.fencing;

import io.fci.core.fencing.FencingOrders.TurnOff;
import io.fci.core.state.Fencing.Device;
import io.fci.core.state.NodeName;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/// One attempt to turn a machine off, question by question. All devices are told to do it, and only then each is asked whether it is: one
/// that was told first may have been turned on again meanwhile.
///
/// What a device says is about a plug. That the plug is the machine's was seen when it was on while the machine was up; and a machine that
/// the others go on hearing is not the one that was turned off.
public final class TurningOff {
    /// A device may show the new state a moment late; one that shows it late every time is lying.
    private static final int LOOKS = 3;

    /// What has to be found out or done next.
    public sealed interface Step {
        /// What the device's agent says of itself. Answered with a [Answer.Description].
        record Describe(Device device) implements Step {}

        /// Whether the plug is on. Answered with a [Answer.Plug].
        ///
        /// @param first nobody has seen it on yet: if it is, that is worth being told
        record Look(Device device, boolean first) implements Step {}

        /// Answered with [Answer.Done].
        record Off(Device device) implements Step {}

        /// A moment passes. Answered with [Answer.Done].
        record Pause() implements Step {}

        /// Whether the others hear the machine for longer than they could if it were off. Answered with a [Answer.Heard].
        record Listen() implements Step {}

        /// @param failure nothing is known about the machine then; empty: it is off
        record Over(Optional<String> failure) implements Step {}
    }

    public sealed interface Answer {
        /// @param objection why the device cannot prove that the machine is off
        /// @param tells whether its plug is on
        /// @param heard it speaks with the machine itself: when it was told so, the machine is over
        record Description(Optional<String> objection, boolean tells, boolean heard) implements Answer {}

        record Plug(boolean on) implements Answer {}

        record Heard(boolean still) implements Answer {}

        record Done() implements Answer {}

        record Failed(String why) implements Answer {}
    }

    private enum Phase {
        /// Before anything is turned off: that the devices' word will be worth something. An agent whose plug is off already does
        /// nothing and reports success.
        PROOF, OFF, CONFIRMATION, DOUBT
    }

    private final TurnOff order;
    private final Predicate<Device> seenOn;
    private final Set<Device> believed = new LinkedHashSet<>();
    private Phase phase = Phase.PROOF;
    private int device;
    private int looks;

    /// @param seenOn whether somebody saw the device's plug on while the machine could be
    public TurningOff(TurnOff order, Predicate<Device> seenOn) {
        this.order = order;
        this.seenOn = seenOn;
    }

    public Step begin(boolean wanted) {
        return ask(wanted);
    }

    /// @param wanted whether the order still stands: a machine that came back must not be turned off for its last life
    public Step next(Answer answer, boolean wanted) {
        return switch (answer) {
            case Answer.Failed(var why) -> failed(why);
            case Answer.Description(var objection, _, _) when objection.isPresent() ->
                failed("the agent " + device().agent() + " " + objection.get());
            case Answer.Description(_, var tells, var heard) -> {
                if (heard) {
                    believed.add(device());
                }
                yield tells && !seenOn.test(device()) ? new Step.Look(device(), true) : onward(wanted);
            }
            case Answer.Plug(var on) -> phase == Phase.PROOF ? known(on, wanted) : confirmed(on, wanted);
            case Answer.Heard(var still) when still && wanted -> new Step.Over(
                    Optional.of("all devices report off, but "
                    + order.target() + " still sends heartbeats: another machine was powered off, or " + order.target()
                    + " has power from elsewhere"));
            case Answer.Heard(var still) -> still ? unwanted() : new Step.Over(Optional.empty());
            // After a pause the same is asked again.
            case Answer.Done _ -> phase == Phase.CONFIRMATION ? ask(wanted) : onward(wanted);
        };
    }

    private Device device() {
        return order.devices().get(device);
    }

    private Step known(boolean on, boolean wanted) {
        return on
                ? onward(wanted)
                : failed(unknownPlug(order.target()));
    }

    public static String unknownPlug(NodeName target) {
        return "its plug is off and was not seen on at its last test, so it may not be the plug of " + target;
    }

    private Step confirmed(boolean on, boolean wanted) {
        if (!on) {
            return onward(wanted);
        }
        looks++;
        return looks < LOOKS
                ? new Step.Pause()
                : failed("the off action succeeded, but the status action reports that " + order.target() + " is on");
    }

    private Step onward(boolean wanted) {
        device++;
        looks = 0;
        if (device == order.devices().size()) {
            device = 0;
            phase = Phase.values()[phase.ordinal() + 1];
        }
        return ask(wanted);
    }

    private Step ask(boolean wanted) {
        return switch (phase) {
            case PROOF -> new Step.Describe(device());
            case OFF -> wanted ? new Step.Off(device()) : unwanted();
            case CONFIRMATION -> believed.contains(device()) ? onward(wanted) : new Step.Look(device(), false);
            case DOUBT -> new Step.Listen();
        };
    }

    private static Step unwanted() {
        return new Step.Over(Optional.of("the fencing request is no longer current"));
    }

    private Step failed(String why) {
        return new Step.Over(Optional.of("device " + device().id() + ": " + why));
    }
}
