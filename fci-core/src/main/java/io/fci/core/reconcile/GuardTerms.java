package io.fci.core.reconcile;

import io.fci.core.state.Group;
import io.fci.core.state.MountOrder;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.core.state.SuspensionTerms;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the owner's guard must know to suspend or stop a group without asking the daemon.
///
/// @param suspendLimitMillis 0: the group is killed when the lease expires
/// @param fenced a successor waits for fencing or an operator
/// @param stopOrder dependants first
/// @param serviceRecorded the log knows that the group has requested a service from systemd or Docker
public record GuardTerms(long suspendLimitMillis, boolean fenced, List<Stop> stopOrder, boolean serviceRecorded) {
    public static final GuardTerms KILL_AT_EXPIRY = new GuardTerms(0, false, List.of(), false);

    /// Bounds a stop that systemd times by the unit's own `TimeoutStopSec=`, which may be infinite.
    public static final long MAX_UNIT_STOP_MILLIS = 3_600_000;

    /// Ten times the resources of a group, and a third of a message to the guard. It kills whatever is not listed.
    private static final int MAX_STOPS = 1_000;

    /// @param signal for the main process; 0: the resource has none, or is stopped by its stop command
    public record Stop(ResourceName resource, int signal, long timeoutMillis) {}

    public GuardTerms {
        stopOrder = List.copyOf(stopOrder);
    }

    /// @param present the resources that may be on the machine, as they were started
    static GuardTerms of(State state, Group group, List<ResourceSpec> present) {
        var suspension = SuspensionTerms.of(state, group, present);
        var specified = group.inEffect();
        var removed = present.stream().filter(spec -> specified.resource(spec.name()).isEmpty()).toList();
        return new GuardTerms(suspension.limitMillis(), suspension.fenced(),
                Stream.concat(dependantsFirst(removed), dependantsFirst(specified.resources()))
                        .filter(spec -> !(spec.kind() instanceof ResourceKind.NetworkName
                                || spec.kind() instanceof Replicated))
                        .map(GuardTerms::stop)
                        .limit(MAX_STOPS).toList(),
                group.hasOutsideService());
    }

    /// Definitions of different times may depend on each other, and then have no order.
    private static Stream<ResourceSpec> dependantsFirst(List<ResourceSpec> specs) {
        var dependencies = MountOrder.dependencies(specs);
        if (dependencies.cycle().isPresent()) {
            return specs.stream();
        }
        var byName = new TreeMap<ResourceName, ResourceSpec>();
        specs.forEach(spec -> byName.put(spec.name(), spec));
        return dependencies.startOrder().reversed().stream().map(byName::get);
    }

    private static Stop stop(ResourceSpec spec) {
        int signal = spec.kind() instanceof ResourceKind.Program program && !program.outlivesProcesses()
                ? program.process().stopSignal()
                : 0;
        long timeout = spec.policy().stopTimeoutMillis();
        boolean unitsOwnTimeout = spec.kind() instanceof ResourceKind.SystemdUnit
                && timeout == ResourcePolicy.DEFAULT.stopTimeoutMillis();
        return new Stop(spec.name(), signal, unitsOwnTimeout ? MAX_UNIT_STOP_MILLIS : timeout);
    }
}
