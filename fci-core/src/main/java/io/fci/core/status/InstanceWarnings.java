package io.fci.core.status;

import io.fci.core.state.AgentTypes;
import io.fci.core.state.Dependencies;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import java.util.List;
import java.util.TreeSet;

/// Finds the services of an instance that can run without its name. Releases have accepted such definitions, so they
/// get a warning and not a refusal.
public final class InstanceWarnings {
    public static final String REASON = "SERVICE_WITHOUT_NAME";

    private InstanceWarnings() {}

    /// @param spec with valid dependencies
    /// @return one sentence for each such service
    public static List<String> of(GroupSpec spec) {
        var name = spec.resources().stream().filter(each -> each.kind() instanceof ResourceKind.NetworkName)
                .map(ResourceSpec::name).findFirst();
        return name.isEmpty() ? List.of() : without(spec, name.get());
    }

    private static List<String> without(GroupSpec spec, ResourceName name) {
        var dependencies = Dependencies.of(spec.resources());
        var stopped = dependencies.lostWith(new TreeSet<>(List.of(name)));
        return spec.resources().stream().filter(each -> !stopped.contains(each.name()))
                .filter(each -> isService(each)
                        || (mayBeService(each) && !dependencies.providers(name).contains(each.name())))
                .map(each -> "resource '" + each.name() + "' can run while the network name is offline; if clients use"
                        + " it, make it depend on '" + name + "' without an alternative")
                .toList();
    }

    private static boolean isService(ResourceSpec resource) {
        return resource.kind() instanceof ResourceKind.Program program
                && (program.serves() || resource.checks().stream().anyMatch(check -> check.port().isPresent()));
    }

    private static boolean mayBeService(ResourceSpec resource) {
        return resource.kind() instanceof OcfAgent agent && !AgentTypes.isSupporting(agent);
    }
}
