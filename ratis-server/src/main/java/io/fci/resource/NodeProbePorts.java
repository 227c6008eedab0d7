package io.fci.resource;

import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Has the guard open probe ports, and collects the warnings about them. A port listens on the node's own addresses
/// too, because some load balancers probe the machine. The guard closes it with its virtual IP. Thread-safe.
public final class NodeProbePorts {
    private static final int MAX_WARNINGS = 3;

    private final List<InetAddress> nodeAddresses;
    private final Map<Key, Port> ports = new ConcurrentHashMap<>();

    private record Key(GroupClaim claim, String resource) {}

    public NodeProbePorts(List<InetAddress> nodeAddresses) {
        this.nodeAddresses = List.copyOf(nodeAddresses);
    }

    /// Replaces the port of the resource's previous start.
    Port register(Hands hands, GroupClaim claim, String resource, InetAddress address, int number) {
        var port = new Port(hands, new Key(claim, resource), address, number);
        ports.put(port.key, port);
        return port;
    }

    /// The ports that cannot listen on an address of the node.
    public List<String> warnings() {
        return ports.values().stream().flatMap(port -> port.warning.stream()).distinct().sorted().limit(MAX_WARNINGS)
                .toList();
    }

    /// The probe port of one resource.
    final class Port {
        private final Hands hands;
        private final Key key;
        private final InetAddress address;
        private final int number;
        private volatile Optional<String> warning = Optional.empty();

        private Port(Hands hands, Key key, InetAddress address, int number) {
            this.hands = hands;
            this.key = key;
            this.address = address;
            this.number = number;
        }

        /// Opens the port, or verifies that it is still open.
        void open() throws AgentFailed, HandsRefused {
            try {
                var answer = hands.call(() -> new HandsRequest.OpenProbePort(key.claim().wire(), key.resource(),
                        address, number, nodeAddresses), HandsAnswer.Said.class);
                warning = answer.well() ? Optional.empty() : Optional.of(answer.words());
            } catch (HandsRefused e) {
                if (e.reason() != HandsRefused.Reason.SYSTEM) {
                    throw e;
                }
                // Without the reason, which would make a port in use count as a failure of the link.
                throw new AgentFailed(e.getMessage());
            }
        }

        /// Ends its warning, and does not close it.
        void unregister() {
            ports.remove(key, this);
        }
    }
}
