package io.fci.resource;

import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens probe ports on the node's own addresses, because some load balancers probe the machine. The kernel gate does
/// not cover those addresses, so a port is open only while a group that uses it has its lease. Thread-safe.
public final class NodeProbePorts implements AutoCloseable {
    public static final Duration INTERVAL = Duration.ofMillis(500);

    private static final Logger LOG = LoggerFactory.getLogger(NodeProbePorts.class);
    private static final int MAX_WARNINGS = 3;

    private final Hands guard;
    private final List<InetAddress> addresses;
    private final Map<Use, Boolean> leased = new ConcurrentHashMap<>();
    private final Map<Integer, List<ProbePort>> open = new HashMap<>();
    private final Map<Integer, String> failures = new ConcurrentSkipListMap<>();
    private final Runnable used;

    private record Use(GroupClaim claim, String resource, int port) {}

    /// @param used makes the caller begin to call [#followLeases]; must not block
    public NodeProbePorts(Hands guard, List<InetAddress> addresses, Runnable used) {
        this.guard = guard;
        this.addresses = addresses;
        this.used = used;
    }

    /// @return ends this use of the port
    public Runnable use(GroupClaim claim, String resource, int port) {
        var use = new Use(claim, resource, port);
        leased.put(use, true);
        update();
        used.run();
        return () -> {
            leased.remove(use);
            update();
        };
    }

    /// The ports that another program has.
    public List<String> warnings() {
        return failures.values().stream().limit(MAX_WARNINGS).toList();
    }

    /// @return whether to call again after [#INTERVAL]
    public boolean followLeases() {
        leased.keySet().forEach(use -> leased.replace(use, holdsLease(use.claim())));
        update();
        return !leased.isEmpty();
    }

    private boolean holdsLease(GroupClaim claim) {
        try {
            return guard.left(claim).isPositive();
        } catch (HandsRefused e) {
            LOG.debug("Probe port has no lease: group={} error={}", claim.group(), e.getMessage());
            return false;
        }
    }

    private synchronized void update() {
        var wanted = leased.entrySet().stream().filter(Map.Entry::getValue).map(each -> each.getKey().port()).toList();
        for (var port : List.copyOf(open.keySet())) {
            if (!wanted.contains(port)) {
                open.remove(port).forEach(ProbePort::close);
                failures.remove(port);
            }
        }
        wanted.forEach(port -> open.computeIfAbsent(port, this::listen));
    }

    /// A port that is taken is not tried again: its program could lose it during a restart.
    private List<ProbePort> listen(int port) {
        var listeners = new ArrayList<ProbePort>();
        for (var address : addresses) {
            try {
                listeners.add(ProbePort.open(address, port));
            } catch (AgentFailed e) {
                failures.put(port, e.getMessage()
                        + "; the port answers only on the virtual IP until you free it and restart that address");
            }
        }
        return listeners;
    }

    @Override
    public void close() {
        leased.clear();
        update();
    }
}
