package io.fci.guard.host;

import io.fci.guard.linux.News;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest.Tickle.Peer;
import io.fci.guard.protocol.RouteSet;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Addresses of the demonstration on one machine: every address of 127/8 is there anyway, so adding one only takes note.
final class LoopbackAddresses implements Addresses {
    private final Set<InetAddress> added = ConcurrentHashMap.newKeySet();
    private final ProbeListeners probePorts;

    LoopbackAddresses() throws IOException {
        probePorts = new ProbeListeners(Optional.empty());
    }

    @Override
    public Target target(InetAddress address, int prefix, Optional<String> interfaceName) throws RefusedException {
        if (address.getAddress().length != 4 || !address.isLoopbackAddress()) {
            throw new RefusedException(HandsReason.NOT_LOOPBACK, "address " + address.getHostAddress()
                    + " is not within 127.0.0.0/8, and this node runs the loopback demonstration, which moves no address",
                    Map.of("address", address.getHostAddress()));
        }
        return new Target(1, "lo");
    }

    @Override
    public void requireInterface(String name) {
        // Everything is put on the one that each machine has.
    }

    @Override
    public void requirePort(InetAddress address, int port) {
        // All nodes share the ports of one machine, so whoever listens may be the group itself on its owner.
    }

    @Override
    public void probe(Target target, InetAddress address, int millis) {
        // Nobody else is on the loopback wire.
    }

    @Override
    public HandsAnswer.Seen look(Target target, InetAddress address, int millis) {
        return new HandsAnswer.Seen(Optional.empty(), Optional.empty());
    }

    @Override
    public void add(Target target, InetAddress address, int seconds) {
        added.add(address);
    }

    @Override
    public void keep(Target target, InetAddress address, int seconds) {
        // It is everywhere anyway.
    }

    @Override
    public boolean setRoutes(Target target, RouteSet wanted, Authorizer authorizer) throws RefusedException {
        throw new RefusedException(HandsReason.NOT_LOOPBACK,
                "this node runs the loopback demonstration, which cannot add routes");
    }

    @Override
    public void restoreSourceRoutes(InetAddress address, Authorizer authorizer) {
        // No route has lost it.
    }

    @Override
    public void forgetSourceRoutes(InetAddress address) {
        // No route has lost it.
    }

    @Override
    public void onRouteChange(Consumer<InetAddress> listener) {
        // No address has routes.
    }

    @Override
    public Optional<String> openProbePort(InetAddress address, int port, List<InetAddress> nodeAddresses)
            throws IOException {
        return probePorts.open(address, port, nodeAddresses);
    }

    @Override
    public void announce(Target target, InetAddress address) {
        // Nobody listens.
    }

    @Override
    public void endConnections(InetAddress address) {
        // Every node of the demonstration is on this machine: the next owner's would be ended, too.
    }

    @Override
    public void tickle(InetAddress address, List<Peer> peers, Authorizer authorizer) {
        // The kernel of the last owner is that of the next one.
    }

    @Override
    public void remove(InetAddress address) {
        probePorts.close(address);
        added.remove(address);
    }

    @Override
    public void removeMarked() {
        probePorts.closeAll();
        added.clear();
    }

    @Override
    public boolean has(InetAddress address) {
        return added.contains(address);
    }

    @Override
    public List<InetAddress> marked() {
        return List.copyOf(added);
    }

    @Override
    public Optional<String> cutOff(Target target) {
        return Optional.empty();
    }

    @Override
    public void rest() {
        // Nothing is kept here.
    }

    @Override
    public News awaitNews(int millis) {
        java.util.concurrent.locks.LockSupport.parkNanos(millis * 1_000_000L);
        return new News(List.of(), Set.of(), Set.of(), false);
    }
}
