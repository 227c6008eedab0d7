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
    /// Marks the kit's clusters, so that a channel that outlives one still avoids its virtual IPs. No random UUID has
    /// this form, because its version is 8.
    private static final String ID_PREFIX = "fc17e570-0000-8000-";
    /// Nothing can listen on port 0.
    private static final InetSocketAddress NOWHERE = new InetSocketAddress(LoopbackPorts.HOST, 0);
    private static final Map<String, Instances> CLUSTERS = new ConcurrentHashMap<>();

    /// Called by [java.util.ServiceLoader].
    public InstanceAddresses() {}

    static UUID newClusterId() {
        return UUID.fromString(ID_PREFIX + UUID.randomUUID().toString().substring(ID_PREFIX.length()));
    }

    static void add(String clusterId, Instances instances) {
        CLUSTERS.put(clusterId, instances);
    }

    static void remove(String clusterId) {
        CLUSTERS.remove(clusterId);
    }

    @Override
    public Optional<InetSocketAddress> addressOf(String clusterId, String group, long epoch, int port) {
        if (!clusterId.startsWith(ID_PREFIX)) {
            return Optional.empty();
        }
        var instances = CLUSTERS.get(clusterId);
        return Optional.of(instances == null || epoch == 0 ? NOWHERE : instances.address(group, epoch, port));
    }
}
