package io.fci.network.connections;

import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupTable;
import io.fci.core.state.Networks;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Which of this machine's networks groups have addresses in. Looks only at groups that changed. For one thread.
final class NetworkUsage {
    private final NodeName self;
    private final Map<GroupName, Map<String, Boolean>> byGroup = new HashMap<>();
    private Optional<GroupTable> lastGroups = Optional.empty();
    private List<String> lastNetworks = List.of();
    private Map<String, Boolean> used = Map.of();

    NetworkUsage(NodeName self) {
        this.self = self;
    }

    /// @return for each network in use, whether this node owns a group in it
    Map<String, Boolean> of(List<String> networks, GroupTable groups) {
        if (!networks.equals(lastNetworks)) {
            lastNetworks = networks;
            lastGroups = Optional.empty();
            byGroup.clear();
            used = Map.of();
        }
        if (networks.isEmpty()) {
            return used;
        }
        var changed = lastGroups.map(groups::changedSince).orElseGet(() -> List.copyOf(groups.keySet()));
        lastGroups = Optional.of(groups);
        if (!changed.isEmpty()) {
            var ofInterface = new HashMap<String, List<String>>();
            changed.forEach(name -> Optional.ofNullable(groups.get(name)).ifPresentOrElse(
                    group -> byGroup.put(name, usedBy(group, ofInterface)), () -> byGroup.remove(name)));
            used = byGroup.values().stream().flatMap(each -> each.entrySet().stream())
                    .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, Boolean::logicalOr));
        }
        return used;
    }

    private Map<String, Boolean> usedBy(Group group, Map<String, List<String>> ofInterface) {
        boolean owner = group.owner().filter(owned -> owned.node().equals(self)).isPresent();
        var networks = new HashMap<String, Boolean>();
        for (var resource : group.inEffect().resources()) {
            if (resource.kind() instanceof ResourceKind.Address address) {
                var named = address.iface().map(iface -> ofInterface.computeIfAbsent(iface, NetworkUsage::networksOf))
                        .orElse(List.of());
                lastNetworks.stream().filter(network -> Networks.contains(network, address.ip())
                        || named.stream().anyMatch(other -> Networks.same(network, other)))
                        .forEach(network -> networks.put(network, owner));
            }
        }
        return Map.copyOf(networks);
    }

    /// @param iface a name or a network
    private static List<String> networksOf(String iface) {
        try {
            return Networks.isNetwork(iface)
                    ? List.of(iface)
                    : Stream.ofNullable(NetworkInterface.getByName(iface)).flatMap(LocalSegment::networksOf).toList();
        } catch (SocketException e) {
            return List.of(); // It was removed a moment ago.
        }
    }
}
