package io.fci.core.status;

import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.State;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/// Finds probe ports that another group has too. Such a port answers on the addresses of both owners, so a load
/// balancer that checks the nodes sends traffic to the wrong one. Releases have accepted this, so it is only a warning.
public final class SharedProbePorts {
    public static final String REASON = "PROBE_PORT_SHARED";

    private SharedProbePorts() {}

    /// @param ignored the group that has these ports, and those that are about to be deleted
    /// @return one sentence for each such port
    public static List<String> warnings(State state, IntStream ports, Predicate<GroupName> ignored) {
        return ports.distinct().boxed().flatMap(port -> state.groups().values().stream()
                .filter(other -> !ignored.test(other.name()) && ports(other.spec()).anyMatch(port::equals)).limit(1)
                .map(other -> "group '" + other.name() + "' also has probe port " + port + ", so a load balancer that"
                        + " checks the nodes' own addresses finds both owners; give each group its own port"))
                .toList();
    }

    private static IntStream ports(GroupSpec spec) {
        return spec.resources().stream()
                .flatMapToInt(resource -> resource.kind() instanceof ResourceKind.Address address
                        ? address.clients().probePort().stream()
                        : IntStream.empty());
    }
}
