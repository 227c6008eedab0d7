package io.fci.network;

import io.fci.config.MemberDirectory;
import io.fci.core.state.Networks;
import io.fci.core.state.State;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The hosts that the cluster itself must reach: the other members and the fencing devices. Safe for use by any thread.
public final class ClusterHosts {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterHosts.class);
    /// The standard parameter of fence agents for the device's address, and its older name.
    private static final List<String> HOST_PARAMETERS = List.of("ip", "ipaddr");

    private final MemberDirectory members;
    private final Supplier<State> state;
    private final Map<String, List<InetAddress>> resolved = new ConcurrentHashMap<>();
    private final AtomicBoolean resolving = new AtomicBoolean();

    public ClusterHosts(MemberDirectory members, Supplier<State> state) {
        this.members = members;
        this.state = state;
    }

    /// A failover must not wait for DNS, so a device that is given by name appears only in later answers.
    public List<InetAddress> addresses() {
        var devices = state.get().nodes().values().stream().flatMap(node -> node.fencing().devices().stream())
                .flatMap(device -> HOST_PARAMETERS.stream().map(device.parameters()::get)).filter(Objects::nonNull)
                .distinct().toList();
        var names = devices.stream().filter(host -> !Networks.isLiteral(host) && !host.contains(":")).toList();
        resolved.keySet().retainAll(names);
        if (!names.isEmpty() && resolving.compareAndSet(false, true)) {
            Thread.ofPlatform().daemon().name("fencing-hosts").start(() -> {
                try {
                    names.forEach(this::resolve);
                } finally {
                    resolving.set(false);
                }
            });
        }
        return Stream.concat(devices.stream().filter(Networks::isLiteral).map(InetAddress::ofLiteral),
                Stream.concat(members.others().stream().map(members::addressesOf), resolved.values().stream())
                        .flatMap(List::stream))
                .distinct().toList();
    }

    /// The JVM caches the answers. After a failure the last addresses stay.
    private void resolve(String name) {
        try {
            resolved.put(name, List.of(InetAddress.getAllByName(name)));
        } catch (UnknownHostException e) {
            if (resolved.putIfAbsent(name, List.of()) == null) {
                LOG.warn("Cannot resolve a fencing device, so the routes of groups apply to it: error={}",
                        e.getMessage());
            }
        }
    }
}
