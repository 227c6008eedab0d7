package io.fci.network.connections;

import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;

/// Numbered clients of either family.
final class SampleClients {
    static final InetAddress IPV4 = InetAddress.ofLiteral("10.77.0.50");
    static final InetAddress IPV6 = InetAddress.ofLiteral("fd77::50");
    private static final List<InetAddress> HOSTS = IntStream.range(0, 16)
            .mapToObj(i -> InetAddress.ofLiteral((i < 8 ? "192.168.200.20" : "fd77::ffff:20") + i % 8)).toList();

    private SampleClients() {}

    static Peer peer(InetAddress address, int number) {
        return new Peer(50_000, HOSTS.get((address.getAddress().length == 4 ? 0 : 8) + number % 8), 1 + number / 8);
    }

    static ConnectionSet range(InetAddress address, int from, int to) {
        var builder = new ConnectionSet.Builder(address);
        IntStream.range(from, to).mapToObj(number -> peer(address, number))
                .forEach(peer -> builder.add(peer.port(), peer.remote().getAddress(), peer.remotePort()));
        return builder.build();
    }

    static AddressClients clients(String group, InetAddress address, int from, int to) {
        return new AddressClients(group, ConnectionSet.empty(address), range(address, from, to));
    }

    static Peer neighbour(InetAddress address) {
        return new Peer(0, peer(address, 0).remote(), 0);
    }

    static AddressClients withNeighbour(InetAddress address, AddressClients clients) {
        return new AddressClients(clients.group(), ConnectionSet.of(address, List.of(neighbour(address))),
                clients.connections());
    }
}
