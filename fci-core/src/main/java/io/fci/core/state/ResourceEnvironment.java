package io.fci.core.state;

import java.util.SortedMap;
import java.util.TreeMap;

/// The variables that FCI adds to the environment of a resource's programs.
public final class ResourceEnvironment {
    private ResourceEnvironment() {}

    /// @param epoch 0 for a probe
    /// @param strict see [Group.Meta#strict]
    public static SortedMap<String, String> of(String group, GroupSpec spec, ResourceSpec resource, NodeName node,
            long epoch, boolean strict) {
        var variables = new TreeMap<String, String>();
        if (resource.kind() instanceof ResourceKind.Program program) {
            variables.putAll(program.told(group, resource.name().value(), resource.policy()));
        }
        variables.put("FCI_GROUP", group);
        variables.put("FCI_RESOURCE", resource.name().value());
        variables.put("FCI_NODE", node.value());
        variables.put("FCI_EPOCH", Long.toString(epoch));
        variables.put("FCI_NAME", spec.networkName().map(ResourceKind.NetworkName::fqdn).orElse(""));
        variables.put("FCI_ADDRESSES", String.join(" ", spec.ips()));
        variables.put("FCI_CONTAINMENT", strict ? "enforce" : "warn");
        return variables;
    }
}
