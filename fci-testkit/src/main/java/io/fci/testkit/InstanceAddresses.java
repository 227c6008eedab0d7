package io.fci.testkit;

import io.fci.client.resolver.AddressOverride;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Sends `fci:///` channels to the loopback addresses of simulated instances. It is public only because
/// [java.util.ServiceLoader] requires that.
public final class InstanceAddresses implements AddressOverride {
    /// Nothing can listen on port 0.
    private static final InetSocketAddress NOWHERE = new InetSocketAddress(LoopbackPorts.HOST, 0);
    private static final Map<String, Instances> CLUSTERS = new ConcurrentHashMap<>();

    /// Called by [java.util.ServiceLoader].
    public InstanceAddresses() {}

    static UUID newClusterId() {
        var random = UUID.randomUUID().toString().substring(SIMULATED_CLUSTER_PREFIX.length());
        return UUID.fromString(SIMULATED_CLUSTER_PREFIX + random);
    }

    static void add(String clusterId, Instances instances) {
        CLUSTERS.put(clusterId, instances);
    }

    static void remove(String clusterId) {
        CLUSTERS.remove(clusterId);
    }

    @Override
    public Optional<InetSocketAddress> addressOf(String clusterId, String group, long epoch, int port) {
        if (!clusterId.startsWith(SIMULATED_CLUSTER_PREFIX)) {
            return Optional.empty();
        }
        var instances = CLUSTERS.get(clusterId);
        return Optional.of(instances == null || epoch == 0 ? NOWHERE : instances.address(group, epoch, port));
    }
}
