package io.fci.guard.host;

import io.fci.guard.linux.Link;
import io.fci.guard.linux.LocalAddress;
import io.fci.guard.linux.LocalAddresses;
import io.fci.guard.linux.News;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.TcpSockets;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest.Tickle.Peer;
import io.fci.guard.protocol.RouteSet;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Addresses over rtnetlink. Which interface one goes to, who has it, and who is told of it are jobs of their own.
final class KernelAddresses implements Addresses {
    private final RouteNetlink netlink;
    private final LocalAddresses here;
    private final Optional<GateTables> gate;
    private final AddressFiles files;
    private final RouteKeeper routes;
    private final GroupRoutes groupRoutes;
    private final AddressMonitor monitor;
    private final AddressSearch search;
    private final ProbeListeners probePorts;
    private final Announcements announcements = new Announcements();
    /// The networks of addresses that are this machine's only ones in them.
    private final Map<InetAddress, LocalAddress> foreign = new ConcurrentHashMap<>();

    /// @param gate what an address is reachable through, if there is one
    KernelAddresses(RouteNetlink netlink, Optional<GateTables> gate, AddressFiles files) throws IOException {
        this.netlink = netlink;
        this.here = new LocalAddresses(netlink);
        this.gate = gate;
        this.files = files;
        this.groupRoutes = files.groupRoutes(netlink);
        this.routes = files.keepRoutes(here);
        this.monitor = new AddressMonitor(netlink);
        this.search = new AddressSearch(netlink, here);
        this.probePorts = new ProbeListeners(gate);
        probePorts.warmUp();
    }

    @Override
    public Target target(InetAddress address, int prefix, Optional<String> interfaceName)
            throws IOException, RefusedException {
        return new InterfaceChoice(netlink.links(), here.own()).of(address, prefix, interfaceName);
    }

    @Override
    public void requireInterface(String name) throws IOException, RefusedException {
        new InterfaceChoice(netlink.links(), List.of()).called(name);
    }

    @Override
    public void requirePort(InetAddress address, int port) throws IOException, RefusedException {
        try (var sockets = TcpSockets.open()) {
            if (sockets.listens(address, port)) {
                throw RefusedException.lacking("has port " + port + " taken by another program", "port",
                        Integer.toString(port));
            }
        }
    }

    @Override
    public void probe(Target target, InetAddress address, int millis) throws IOException, RefusedException {
        var links = netlink.links();
        var link = links.stream().filter(each -> each.index() == target.linkIndex()).findFirst()
                .orElseThrow(() -> wentAway(target));
        search.requireFree(link, links, address, millis);
    }

    @Override
    public HandsAnswer.Seen look(Target target, InetAddress address, int millis) throws IOException {
        return search.look(link(target), address, millis);
    }

    @Override
    public void add(Target target, InetAddress address, int seconds) throws IOException, RefusedException {
        var there = here.of(address).stream().findFirst();
        if (there.isPresent()) {
            throw new RefusedException(HandsReason.ADDRESS_IN_USE, "address " + address.getHostAddress()
                    + " is already on this node" + (there.get().marked()
                            ? ", put there for another resource"
                            : " by its own configuration; stop the program that manages it, or if none does:"
                                    + " ip addr del " + address.getHostAddress() + "/"
                                    + there.get().prefix() + " dev "
                                    + InterfaceChoice.name(netlink.links(), there.get())),
                    Map.of("address", address.getHostAddress()));
        }
        routes.adding(address, target.linkIndex());
        // Before it comes, so that there is no moment at which it is here and not behind the gate.
        gate.ifPresent(tables -> tables.cover(address));
        files.add(address, target.link());
        target.neighbours()
                .ifPresent(prefix -> foreign.put(address, new LocalAddress(address, prefix, target.linkIndex(), true)));
        try {
            here.add(address, target.linkIndex(), seconds);
            routes.added(address);
            reachNeighbours(target, address, seconds);
        } catch (SystemCallException e) {
            remove(address);
            throw e;
        }
    }

    @Override
    public void keep(Target target, InetAddress address, int seconds) throws IOException {
        netlink.keep(address, target.linkIndex(), seconds);
        // An interface that was down has lost its routes.
        reachNeighbours(target, address, seconds);
    }

    private void reachNeighbours(Target target, InetAddress address, int seconds) throws SystemCallException {
        if (target.neighbours().isPresent()) {
            try {
                netlink.reachNeighbours(address, target.neighbours().getAsInt(), target.linkIndex(), seconds);
            } catch (SystemCallException e) {
                // There is no way anywhere as long as it is down.
                if (e.errno() != SystemCallException.ENETDOWN) {
                    throw e;
                }
            }
        }
    }

    @Override
    public boolean setRoutes(Target target, RouteSet wanted, Authorizer authorizer)
            throws IOException, RefusedException {
        return groupRoutes.set(target, wanted, authorizer);
    }

    @Override
    public void restoreSourceRoutes(InetAddress address, Authorizer authorizer)
            throws IOException, RefusedException {
        routes.restoreSource(address, authorizer);
    }

    @Override
    public void forgetSourceRoutes(InetAddress address) {
        routes.forgetSource(address);
    }

    @Override
    public void onRouteChange(Consumer<InetAddress> listener) {
        groupRoutes.onChange(listener);
    }

    @Override
    public Optional<String> openProbePort(InetAddress address, int port, List<InetAddress> nodeAddresses)
            throws IOException {
        return probePorts.open(address, port, nodeAddresses);
    }

    @Override
    public void announce(Target target, InetAddress address) throws IOException {
        announcements.announce(link(target), address);
    }

    @Override
    public void endConnections(InetAddress address) throws IOException {
        StaleConnections.end(address);
    }

    @Override
    public boolean endLeftoverConnections(InetAddress address, boolean orphansOnly) throws IOException {
        return here.of(address).isEmpty()
                && StaleConnections.endLeftovers(address, orphansOnly, () -> here.of(address).isEmpty());
    }

    /// Some machines learn nothing from announcements. Routers are among those that are known, where clients are beyond them.
    private void introduce(InetAddress address, List<Peer> peers, Authorizer authorizer)
            throws IOException, RefusedException {
        var own = Stream.concat(here.own().stream(), Stream.ofNullable(foreign.get(address))).toList();
        for (var local : here.of(address)) {
            var link = netlink.link(local.linkIndex()).filter(Link::speaksArp);
            if (link.isPresent()) {
                for (var machine : peers.stream().map(Peer::remote).distinct()
                        .filter(remote -> own.stream().anyMatch(
                                each -> each.linkIndex() == local.linkIndex() && each.networkHas(remote)))
                        .toList()) {
                    authorizer.perform(() -> announcements.introduce(link.get(), address, machine));
                }
            }
        }
    }

    @Override
    public void tickle(InetAddress address, List<Peer> peers, Authorizer authorizer)
            throws IOException, RefusedException {
        var neighbours = peers.stream().filter(peer -> peer.port() == 0).toList();
        if (!neighbours.isEmpty()) {
            introduce(address, neighbours, authorizer);
        }
        StaleConnections.tickle(address, peers.stream().filter(peer -> peer.port() > 0).toList(), authorizer);
    }

    @Override
    public void remove(InetAddress address) throws IOException {
        probePorts.close(address);
        try {
            groupRoutes.remove(address);
        } finally {
            // A route that cannot be deleted must not keep the address here.
            removeAddress(address);
        }
    }

    private void removeAddress(InetAddress address) throws IOException {
        routes.release(address::equals);
        take(address);
        routes.removed(address::equals);
        routes.forgetSource(address);
        files.remove(address);
        foreign.remove(address);
        gate.ifPresent(tables -> tables.uncover(address));
    }

    private void take(InetAddress address) throws IOException {
        for (var local : here.of(address)) {
            if (local.marked()) {
                take(local);
            }
        }
    }

    private void take(LocalAddress local) throws IOException {
        try {
            netlink.remove(local.address(), local.linkIndex());
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EADDRNOTAVAIL && e.errno() != SystemCallException.ENODEV) {
                throw e;
            }
        }
    }

    @Override
    public void removeMarked() throws IOException {
        probePorts.closeAll();
        try {
            // First, because the next owner does not wait for thousands of routes to be deleted.
            removeMarkedAddresses();
        } finally {
            groupRoutes.removeAll();
        }
    }

    private void removeMarkedAddresses() throws IOException {
        routes.release(_ -> true);
        for (var local : netlink.addresses()) {
            if (local.marked()) {
                take(local);
            }
        }
        routes.removed(_ -> true);
        files.removeAll();
        foreign.clear();
    }

    @Override
    public boolean has(InetAddress address) throws IOException {
        return here.of(address).stream().anyMatch(LocalAddress::marked);
    }

    /// As the kernel lists them, and nobody else: what is left after a teardown is asked here.
    @Override
    public List<InetAddress> marked() throws IOException {
        return marked(netlink);
    }

    static List<InetAddress> marked(RouteNetlink netlink) throws SystemCallException {
        return netlink.addresses().stream().filter(LocalAddress::marked).map(LocalAddress::address).toList();
    }

    @Override
    public Optional<String> cutOff(Target target) throws IOException {
        return netlink.link(target.linkIndex()).flatMap(Link::cutOff);
    }

    @Override
    public News awaitNews(int millis) throws IOException {
        return monitor.await(millis);
    }

    private Link link(Target target) throws IOException {
        return netlink.link(target.linkIndex()).orElseThrow(() -> wentAway(target));
    }

    private static IOException wentAway(Target target) {
        return new IOException("interface " + target.link() + " disappeared");
    }

    @Override
    public void rest() {
        search.rest();
    }
}
