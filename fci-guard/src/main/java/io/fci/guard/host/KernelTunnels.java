package io.fci.guard.host;

import io.fci.guard.linux.Descriptor;
import io.fci.guard.linux.Link;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.TunnelDevice;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.Tunnelled;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;

/// Tunnels over devices that are gone when nobody has them open.
final class KernelTunnels implements Tunnels {
    private static final String NAMES = "fci%d";

    /// What passes every network (RFC 4213, section 3.2.1): nothing is lost because it is too long with one header more.
    private static final int MTU = 1_280;

    /// For the rehearsal, which sends nothing.
    private static final InetAddress ANY = InetAddress.ofLiteral("0.0.0.0");
    private static final InetAddress EXAMPLE = InetAddress.ofLiteral("2001:db8::5efe:c000:201");

    private final RouteNetlink netlink;
    private final Log log;

    KernelTunnels(RouteNetlink netlink, Log log) {
        this.netlink = netlink;
        this.log = log;
    }

    @Override
    public boolean possible() {
        // A device alone says little: IPv6 may be turned off, or the kernel be built without routes by source.
        try (var ends = open(ANY)) {
            netlink.add(EXAMPLE, ends.target().linkIndex(), 1);
            ends.route(EXAMPLE, Tunnelled.ISATAP, true);
            return true;
        } catch (IOException | RefusedException e) {
            log.info("IPv6 tunnels are unavailable", "error", e.getMessage());
            return false;
        }
    }

    @Override
    public Ends open(InetAddress local) throws IOException, RefusedException {
        TunnelDevice tunnel;
        try {
            tunnel = TunnelDevice.open(NAMES, local);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EADDRNOTAVAIL) {
                throw e;
            }
            throw new RefusedException(HandsReason.NO_INTERFACE, "address " + local.getHostAddress()
                    + ", the tunnel's local endpoint, is not on this node", Map.of("address", local.getHostAddress()));
        }
        try {
            var link = netlink.links().stream().filter(l -> l.name().equals(tunnel.name())).findFirst()
                    .orElseThrow(() -> new IOException("device " + tunnel.name() + " vanished after its creation"));
            netlink.up(link.index(), MTU);
            return new Open(tunnel, link);
        } catch (IOException | RuntimeException e) {
            tunnel.close();
            throw e;
        }
    }

    private final class Open implements Ends {
        private final TunnelDevice tunnel;
        private final Link link;

        Open(TunnelDevice tunnel, Link link) {
            this.tunnel = tunnel;
            this.link = link;
        }

        @Override
        public Addresses.Target target() {
            return new Addresses.Target(link.index(), link.name());
        }

        @Override
        public void route(InetAddress address, Tunnelled how, boolean beyond) throws IOException {
            try {
                netlink.route(address, address, beyond ? 0 : how.prefix(), link.index());
            } catch (SystemCallException e) {
                if (e.errno() != SystemCallException.EEXIST) {
                    throw e;
                }
            }
        }

        @Override
        public List<Descriptor> descriptors() {
            return tunnel.ends();
        }

        @Override
        public void close() {
            tunnel.close();
        }
    }
}
