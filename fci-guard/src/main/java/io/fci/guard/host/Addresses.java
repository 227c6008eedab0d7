package io.fci.guard.host;

import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest.Tickle.Peer;
import io.fci.guard.protocol.RouteSet;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// The addresses that guards put on this machine, and the networks that they are in.
public interface Addresses extends HostAddresses {
    /// What became of addresses with the mark and of interfaces, the last by their index.
    ///
    /// @param removed addresses that went away, whoever removed them
    /// @param down interfaces over which nobody reaches this machine any more
    /// @param up interfaces that were so, and are not any more
    /// @param lost more happened than the kernel could tell: any address may have gone away
    record News(List<InetAddress> removed, Set<Integer> down, Set<Integer> up, boolean lost) {}

    /// The interface by name, or the one that has an address whose network `address` is in. One that is down is none.
    Target target(InetAddress address, int prefix, Optional<String> interfaceName) throws IOException, RefusedException;

    /// Refused when this machine has no interface of that name, whether it works or not.
    void requireInterface(String name) throws IOException, RefusedException;

    /// Refused when somebody listens on that TCP port, for `address` or for all addresses.
    void requirePort(InetAddress address, int port) throws IOException, RefusedException;

    /// Asks the wire for up to `millis` whether somebody has `address`, and is refused with its hardware address if so.
    void probe(Target target, InetAddress address, int millis) throws IOException, RefusedException;

    /// Where this machine sees an address: on the wire, which it waits for up to `millis`, and in what it remembers. Disturbs
    /// nobody who probes for it at the same time.
    HandsAnswer.Seen look(Target target, InetAddress address, int millis) throws IOException;

    /// Adds the routes of an address, or brings them up to date. They are removed before the address. If the first call
    /// fails, it leaves no route.
    ///
    /// @param authorizer adds each route
    /// @return false if a route had been lost and was restored
    boolean setRoutes(Target target, RouteSet routes, Authorizer authorizer) throws IOException, RefusedException;

    /// Makes the address the source of other programs' routes again, which lost it when a suspension removed it.
    void restoreSourceRoutes(InetAddress address, Authorizer authorizer) throws IOException, RefusedException;

    /// The address begins a new ownership, so routes that lost it under an earlier one stay as they are.
    void forgetSourceRoutes(InetAddress address);

    /// Reports each address that has routes whenever the routing tables change.
    void onRouteChange(Consumer<InetAddress> listener);

    /// Listens on a TCP port of the address, and of the node's own addresses behind the gate. [#remove] and
    /// [#removeMarked] close it before the address goes. Repeating it only verifies the listeners.
    ///
    /// @return why it does not listen on one of `nodeAddresses`
    /// @throws IOException if it does not listen on `address`, and therefore nowhere
    Optional<String> openProbePort(InetAddress address, int port, List<InetAddress> nodeAddresses) throws IOException;

    /// Tells everyone on the link that it is here.
    void announce(Target target, InetAddress address) throws IOException;

    /// Ends a bounded number of TCP connections to it, so that both sides see a reset. Nothing where the kernel cannot
    /// do that.
    void endConnections(InetAddress address) throws IOException;

    /// Ends some of the sockets of an address that this machine no longer has in any way.
    ///
    /// @param orphansOnly spares the sockets that a process still has open
    /// @return whether more may be left
    default boolean endLeftoverConnections(InetAddress address, boolean orphansOnly) throws IOException {
        return false;
    }

    /// Sends peers of connections that are over what makes them find that out, and lets peers without a port know
    /// where the address is, if they are on the link.
    ///
    /// @param authorizer sends each packet; a refusal ends the series
    void tickle(InetAddress address, List<Peer> peers, Authorizer authorizer) throws IOException, RefusedException;

    /// Why nobody reaches an address there although it is on this machine, such as "interface eth1 has no carrier"; empty:
    /// nothing speaks against it.
    Optional<String> cutOff(Target target) throws IOException;

    /// Gives up what was kept for the next question and waits for it in vain. Takes its time.
    void rest();

    /// Waits up to `millis` for news. For one thread.
    News awaitNews(int millis) throws IOException;
}
