package io.fci.core.reconcile;

import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.MountOrder;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.Readiness;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.core.state.SuspensionTerms;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the owner's guard must know to suspend or stop a group without asking the daemon.
///
/// @param suspendLimitMillis 0: the group is killed when the lease expires
/// @param fenced a successor waits for fencing or an operator, or there is none
/// @param stopOrder dependants first
/// @param serviceRecorded the log knows that the group has requested a service from systemd or Docker
/// @param mustExit an exiting process may still write to storage that a successor uses
/// @param unlimited it stays frozen beyond its limit
public record GuardTerms(long suspendLimitMillis, boolean fenced, List<Stop> stopOrder, boolean serviceRecorded,
        boolean mustExit, boolean unlimited) {
    public static final GuardTerms KILL_AT_EXPIRY = new GuardTerms(0, false, List.of(), false, true, false);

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
        var kinds = Stream.of(group.spec().resources(), group.former().values(), present).flatMap(Collection::stream)
                .map(ResourceSpec::kind).toList();
        boolean runsAgent = kinds.stream().anyMatch(GuardTerms::isAgent);
        // No other node takes over a child. Only its mounts and agents may reach what the other children use.
        boolean alone = group.name().isChild() && !runsAgent && kinds.stream().noneMatch(FileSystem.class::isInstance);
        return new GuardTerms(suspension.limitMillis(), suspension.fenced() || alone,
                Stream.concat(dependantsFirst(removed), dependantsFirst(specified.resources()))
                        .filter(spec -> !(spec.kind() instanceof ResourceKind.NetworkName
                                || spec.kind() instanceof Replicated))
                        .map(GuardTerms::stop)
                        .limit(MAX_STOPS).toList(),
                group.hasOutsideService(),
                runsAgent || kinds.stream().anyMatch(kind -> kind instanceof FileSystem disk && disk.isWritable()),
                suspension.unlimited());
    }

    /// Either may have mounted anything.
    private static boolean isAgent(ResourceKind kind) {
        return kind instanceof OcfAgent
                || kind instanceof ResourceKind.Process process && process.readiness() instanceof Readiness.Completed;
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
