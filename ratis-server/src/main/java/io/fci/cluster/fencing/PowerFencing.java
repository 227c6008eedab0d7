package io.fci.cluster.fencing;

import io.fci.core.state.Fencing.Device;
import io.fci.resource.exec.Metadata;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Whose `off` proves that a machine is off. Fence agents are made to keep a machine from shared data, and many do it without
/// ending anything on it: they close its port at a switch, or take its rights at the storage. What they confirm is true, and
/// does not say that nothing runs there any more.
///
/// An agent tells by its description what it is: one of fabric fencing has `on` done by the machine itself when it comes back
/// (`automatic`), and one that cannot be asked for the `status` has looked at nothing. Some describe themselves as power
/// switches and are none; those are named here.
final class PowerFencing {
    private static final Map<String, String> OTHERS = Map.of(
            "fence_aws_vpc_net", "disconnects a machine from the network and leaves it running",
            "fence_crosslink", "reports a machine as off if it does not answer pings",
            "fence_dummy", "is made for tests and turns nothing off",
            "fence_evacuate", "starts the virtual machines of a host elsewhere and leaves the host running",
            "fence_sbd", "leaves a message on a disk and reports off whether or not the machine reads it");

    /// Hears from the machine's own crash kernel, after which nothing of before runs there.
    private static final Set<String> TOLD_BY_THE_MACHINE = Set.of("fence_kdump");

    /// With them an agent says off of a machine that it has not turned off.
    private static final Map<String, String> LOOSE = Map.of(
            "missing-as-off", "a missing plug is reported as off",
            "network-fencing", "a disconnected machine is reported as off");

    private PowerFencing() {}

    static boolean hearsTheMachine(String agent) {
        return TOLD_BY_THE_MACHINE.contains(agent);
    }

    /// Why the device cannot prove it, to follow "the agent NAME of fencing device 'ID'".
    static Optional<String> objection(Device device, Metadata metadata) {
        if (!metadata.can("off")) {
            return Optional.of("cannot turn anything off");
        }
        if (metadata.isFabric()) {
            return Optional.of("only cuts a machine off from something and leaves it running; "
                    + "give a device that turns it off");
        }
        if (OTHERS.containsKey(device.agent())) {
            return Optional.of(OTHERS.get(device.agent()) + "; give a device that turns it off");
        }
        if (!metadata.can("status") && !hearsTheMachine(device.agent())) {
            return Optional.of("cannot be asked whether a machine is off; give a device that can");
        }
        return device.parameters().keySet().stream()
                .filter(key -> LOOSE.containsKey(key.replace('_', '-')))
                .findFirst()
                .map(key -> "has the parameter '" + key + "', with which " + LOOSE.get(key.replace('_', '-'))
                        + "; leave it out");
    }
}
