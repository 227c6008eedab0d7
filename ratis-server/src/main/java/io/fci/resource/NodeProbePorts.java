package io.fci.resource;

import io.fci.consensus.BackgroundTask;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Opens an address's probe port on the node's own addresses too, because some load balancers probe the machine. The
/// kernel gate does not cover those addresses, so the port closes while the group has no lease.
final class NodeProbePorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProbePorts.class);
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final Hands guard;
    private final GroupClaim claim;
    private final List<InetAddress> addresses;
    private final int port;
    private final List<ProbePort> open = new ArrayList<>();
    private final BackgroundTask task = new BackgroundTask("node-probe-ports");
    private boolean leased;
    private boolean closed;

    NodeProbePorts(Hands guard, GroupClaim claim, List<InetAddress> addresses, int port) {
        this.guard = guard;
        this.claim = claim;
        this.addresses = addresses;
        this.port = port;
        follow(true);
        task.every(INTERVAL, () -> follow(holdsLease()));
    }

    private boolean holdsLease() {
        try {
            return guard.left(claim).isPositive();
        } catch (HandsRefused e) {
            LOG.debug("Probe port has no lease: group={} error={}", claim.group(), e.getMessage());
            return false;
        }
    }

    /// A port that is taken is not tried again: its owner could lose it during a restart.
    private synchronized void follow(boolean lease) {
        if (closed || lease == leased) {
            return;
        }
        leased = lease;
        open.forEach(ProbePort::close);
        open.clear();
        for (var address : lease ? addresses : List.<InetAddress>of()) {
            try {
                open.add(ProbePort.open(address, port));
            } catch (AgentFailed e) {
                LOG.warn("Probe port answers only on the virtual IP: group={} error={}", claim.group(), e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            follow(false);
            closed = true;
        }
        task.close();
    }
}
