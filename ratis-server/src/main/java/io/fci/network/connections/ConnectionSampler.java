package io.fci.network.connections;

import io.fci.network.connections.FairShares.Demand;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Collects the connections of some addresses from a list of any length. It holds at most one and a half times its
/// limit, and its result does not depend on the order of the list. For one thread.
final class ConnectionSampler {
    /// @param total how many connections the address has, including those that were dropped
    record Sample(ConnectionSet connections, int total) {}

    private static final class Bucket {
        private final InetAddress address;
        private final String group;
        private final ConnectionSet.Builder entries;
        private int total;

        Bucket(InetAddress address, String group) {
            this.address = address;
            this.group = group;
            this.entries = new ConnectionSet.Builder(address);
        }
    }

    private final Map<ByteBuffer, Bucket> buckets = new HashMap<>();
    private final int limit;
    private int held;

    /// @param groups the group of each address
    ConnectionSampler(Map<InetAddress, String> groups, int limit) {
        this.limit = limit;
        groups.forEach((address, group) -> buckets.put(ByteBuffer.wrap(address.getAddress()),
                new Bucket(address, group)));
    }

    void add(byte[] local, int port, byte[] remote, int remotePort) {
        var bucket = buckets.get(ByteBuffer.wrap(local));
        // A socket that closes while the kernel describes it has lost its remote port.
        if (bucket != null && port != 0 && remotePort != 0) {
            bucket.entries.add(port, remote, remotePort);
            bucket.total++;
            if (++held >= limit + limit / 2) {
                trim();
            }
        }
    }

    /// Shares only shrink as the list goes on, so nothing that is dropped here would be in the result.
    private void trim() {
        var shares = new FairShares(limit,
                buckets.values().stream().map(bucket -> new Demand(bucket.group, bucket.total)).toList());
        held = 0;
        for (var bucket : buckets.values()) {
            bucket.entries.keep(shares.perAddress(bucket.group));
            held += bucket.entries.size();
        }
    }

    Map<InetAddress, Sample> finish() {
        trim();
        var samples = new HashMap<InetAddress, Sample>();
        for (var bucket : buckets.values()) {
            if (bucket.total > 0) {
                var connections = bucket.entries.build();
                int repeated = bucket.entries.size() - connections.size();
                samples.put(bucket.address, new Sample(connections, bucket.total - repeated));
            }
        }
        return samples;
    }
}
