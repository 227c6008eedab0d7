package io.fci.core.reconcile;

import io.fci.core.reconcile.Orders.GroupOrder;
import io.fci.core.state.AddressRouting;
import io.fci.core.state.MountOrder;
import io.fci.core.state.Readiness;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// Selects the resources that the guard starts with the request that opens their epoch: each needs a single step, and
/// none waits for a readiness check.
final class QuickStarts {
    /// The guard performs them one after the other, so a larger group is faster with parallel requests.
    static final int MAX_STARTS = 16;

    private QuickStarts() {}

    /// Providers come before their dependants.
    static List<Step.Start> of(GroupOrder order) {
        var dependencies = MountOrder.dependencies(order.spec().resources());
        var ready = new TreeSet<ResourceName>();
        var starts = new ArrayList<Step.Start>();
        for (var name : dependencies.startOrder()) {
            var spec = order.spec().resource(name).orElseThrow();
            var wanted = order.resources().get(name);
            if (!wanted.down() && needsOneStep(spec.kind()) && dependencies.satisfied(name, ready::contains)) {
                starts.add(new Step.Start(order.key(), order.incarnation(), spec, wanted.attempt(), wanted.vacated()));
                if (spec.asked().isEmpty()) {
                    ready.add(name);
                }
            }
        }
        return starts.size() <= MAX_STARTS ? starts : List.of();
    }

    private static boolean needsOneStep(ResourceKind kind) {
        return switch (kind) {
            case ResourceKind.NetworkName _ -> true;
            case ResourceKind.Address address -> address.routing().equals(AddressRouting.NONE)
                    && address.clients().probePort().isEmpty();
            case ResourceKind.Process process -> process.readiness() instanceof Readiness.Started
                    && process.command().indexOf(Replicated.PROGRAM) != 0;
            case ResourceKind.Program _,ResourceKind.Ipv6Tunnel _,Replicated _ -> false;
        };
    }
}
