package io.fci.guard.executor.address;

import io.fci.guard.executor.ownership.AuthorizedSteps;
import io.fci.guard.executor.ownership.Chores;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.executor.ownership.StopSteps;
import io.fci.guard.host.Addresses;
import io.fci.guard.host.Authorizer;
import io.fci.guard.host.RefusedException;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.RouteSet;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Adds, announces and removes addresses of resources. Called by several threads at a time.
public final class AddressControl {
    private static final int PROBE_MILLIS = 50;
    /// By then a move has ended.
    private static final long LEFTOVER_DELAY_MILLIS = 1_000;
    private static final long LEFTOVER_PAUSE_MILLIS = 25;
    private static final int KEPT_AT_ONCE = 50;
    /// Every half a minute the network is told again in any case.
    private static final long LONGEST_PAUSE_MILLIS = 30_000;
    private static final Series ONCE = new Series(1, 0);
    private static final Series AFTER_LINK_UP = new Series(6, 100);

    private final Addresses addresses;
    private final AuthorizedSteps steps;
    private final StopSteps stops;
    private final Chores chores;
    private final int lifetimeSeconds;
    private final Log log;

    /// @param lifetimeSeconds how long an address may stay without [#keep]
    public AddressControl(Addresses addresses, AuthorizedSteps steps, StopSteps stops, Chores chores,
            int lifetimeSeconds, Log log) {
        this.steps = steps;
        this.stops = stops;
        this.lifetimeSeconds = lifetimeSeconds;
        this.addresses = addresses;
        this.chores = chores;
        this.log = log;
    }

    public void add(OpenEpoch open, HandsRequest.AddAddress request, Authorizer authorizer)
            throws IOException, RefusedException {
        var address = request.address();
        var target = addresses.target(address, request.prefix(), request.interfaceName());
        if (steps.isMissing(open, request.resource(), address)) {
            if (request.probe()) {
                addresses.probe(target, address, PROBE_MILLIS);
            }
            place(open, request.resource(), address, target, authorizer);
        }
        announce(open, address, new Series(request.announceCount(), request.announceIntervalMillis()), authorizer);
    }

    /// Refused with NO_INTERFACE while the address's own interface is down.
    ///
    /// @return false if a route had been lost and was restored
    public boolean setRoutes(OpenEpoch open, String resource, RouteSet routes, Authorizer authorizer)
            throws IOException, RefusedException {
        var put = open.addresses().get(routes.address());
        if (put == null || !present(open, resource, routes.address())) {
            throw removed(routes.address());
        }
        // Recorded first: a suspension may remove the routes as soon as they are added.
        open.addresses().computeIfPresent(routes.address(), (_, old) -> old.withRoutes(routes));
        return addRoutes(open, put, routes, authorizer);
    }

    private boolean addRoutes(OpenEpoch open, OpenEpoch.Address assigned, RouteSet routes, Authorizer authorizer)
            throws IOException, RefusedException {
        return addresses.setRoutes(assigned.target(), routes, step -> authorizer.perform(() -> {
            // A stop may overtake the request of an interrupted check. It unlists the address before it removes routes.
            if (!open.hasAddress(assigned.resource(), routes.address())) {
                throw removed(routes.address());
            }
            step.run();
        }));
    }

    /// The lock orders this with every removal of the address: either it is refused, or the removal closes the port.
    public HandsAnswer.Said openProbePort(OpenEpoch open, HandsRequest.OpenProbePort request, Authorizer authorizer)
            throws IOException, RefusedException {
        var address = request.address();
        synchronized (addresses) {
            if (!open.hasAddress(request.resource(), address)) {
                throw new RefusedException(HandsReason.NOT_RUNNING,
                        "address " + address.getHostAddress() + " was removed before its probe port was opened");
            }
            var failure = authorizer.call(() -> {
                open.addresses().computeIfPresent(address, (_, old) -> old.withProbePort(request));
                return addresses.openProbePort(address, request.port(), request.nodeAddresses());
            });
            return new HandsAnswer.Said(failure.isEmpty(), failure.orElse(""));
        }
    }

    /// Adds an address and opens its probe port again after a suspension.
    public void restoreAddress(OpenEpoch open, InetAddress address, Authorizer authorizer)
            throws IOException, RefusedException {
        synchronized (addresses) {
            steps.restoreAddress(open, address, lifetimeSeconds, authorizer);
            var assigned = open.addresses().get(address);
            if (assigned != null && assigned.probePort().isPresent()) {
                // The daemon's next check reports a port that is taken on an address of the node.
                openProbePort(open, assigned.probePort().get(), authorizer);
            }
        }
    }

    /// Adds the routes of a restored address again.
    public void restoreRoutes(OpenEpoch open, InetAddress address, Authorizer authorizer)
            throws IOException, RefusedException {
        var assigned = open.addresses().get(address);
        if (assigned == null) {
            return;
        }
        addresses.restoreSourceRoutes(address, authorizer);
        if (assigned.tunnelRoute().isPresent()) {
            authorizer.perform(assigned.tunnelRoute().get());
        }
        if (assigned.routes().isPresent()) {
            addRoutes(open, assigned, assigned.routes().get(), authorizer);
        }
    }

    private static RefusedException removed(InetAddress address) {
        return new RefusedException(HandsReason.NOT_RUNNING,
                "address " + address.getHostAddress() + " was removed before its routes were added");
    }

    /// Refused when somebody has the address, this node included.
    public void probe(HandsRequest.Probe request) throws IOException, RefusedException {
        var address = request.address();
        var target = addresses.target(address, request.prefix(), request.interfaceName());
        if (addresses.has(address)) {
            throw new RefusedException(HandsReason.ADDRESS_IN_USE, "address " + address.getHostAddress()
                    + " is on this node already (interface " + target.link()
                    + "); choose another one or remove it there",
                    Map.of("address", address.getHostAddress()));
        }
        addresses.probe(target, address, PROBE_MILLIS);
    }

    public HandsAnswer.Seen look(HandsRequest.Look request) throws IOException, RefusedException {
        return addresses.look(addresses.target(request.address(), request.prefix(), request.interfaceName()),
                request.address(), PROBE_MILLIS);
    }

    /// The lock orders this with the teardown: either the step is refused here, or the address is seen there.
    void place(OpenEpoch open, String resource, InetAddress address, Addresses.Target target,
            Authorizer authorizer) throws IOException, RefusedException {
        synchronized (addresses) {
            steps.addAddress(open, resource, address, target, lifetimeSeconds, authorizer);
            addresses.forgetSourceRoutes(address);
        }
    }

    /// Announcements that are left.
    ///
    /// @param pauseMillis between the first and the second of them; each pause is twice as long as the one before
    private record Series(int left, long pauseMillis, boolean begun) {
        Series(int left, long pauseMillis) {
            this(left, pauseMillis, false);
        }

        Series next() {
            return new Series(left - 1, Math.max(pauseMillis, Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS)), true);
        }
    }

    /// The first at once, the others later without holding anything up; each only while the lease is valid and the
    /// address still here, because a raw frame of a node that lost its lease takes traffic away from the new owner. Under the
    /// lock, so that none follows the end of the address.
    private void announce(OpenEpoch open, InetAddress address, Series series, Authorizer authorizer)
            throws IOException, RefusedException {
        synchronized (addresses) {
            var put = open.addresses().get(address);
            if (series.left() == 0 || put == null) {
                return;
            }
            authorizer.perform(() -> addresses.announce(put.target(), address));
        }
        if (series.left() > 1) {
            var what = "announcing " + address.getHostAddress();
            Chores.Deed again = () -> announce(open, address, series.next(), authorizer.afterAnswer());
            // The first repetition never waits, because a switch may drop one of hundreds of announcements.
            if (series.begun()) {
                chores.afterStarts(series.pauseMillis(), what, again);
            } else {
                chores.after(series.pauseMillis(), what, again);
            }
        }
    }

    public void announce(OpenEpoch open, HandsRequest.Announce request, Authorizer authorizer)
            throws IOException, RefusedException {
        if (open.hasAddress(request.resource(), request.address())) {
            announce(open, request.address(), ONCE, authorizer);
        }
    }

    /// All addresses of an open epoch.
    public void announceAgain(OpenEpoch open, Authorizer authorizer) {
        announceAll(open, _ -> true, ONCE, authorizer);
    }

    /// The addresses on interfaces that came back. More than once: a switch may take seconds until it lets anything pass that comes
    /// from a port which was down.
    public void announceOn(Set<Integer> links, OpenEpoch open, Authorizer authorizer) {
        announceAll(open, target -> links.contains(target.linkIndex()), AFTER_LINK_UP, authorizer);
    }

    /// All addresses of a group that has resumed. More than once, because the network may still be recovering.
    public void announceResumed(OpenEpoch open, Authorizer authorizer) {
        announceAll(open, _ -> true, AFTER_LINK_UP, authorizer);
    }

    private void announceAll(OpenEpoch open, Predicate<Addresses.Target> where, Series series,
            Authorizer authorizer) {
        open.addresses().forEach((address, put) -> {
            try {
                if (where.test(put.target())) {
                    announce(open, address, series, authorizer);
                }
            } catch (RefusedException e) {
                return; // The lease is lost: silence is right.
            } catch (IOException e) {
                log.warn("Cannot announce a virtual IP", "address", address.getHostAddress(), "error", e.getMessage());
            }
        });
    }

    /// One packet for each peer. The daemon paces these requests and repeats them, so the guard stores no peers.
    public void tickle(OpenEpoch open, HandsRequest.Tickle request, Authorizer authorizer)
            throws IOException, RefusedException {
        if (open.hasAddress(request.resource(), request.address())) {
            addresses.tickle(request.address(), request.peers(), authorizer);
        }
    }

    public void remove(OpenEpoch open, HandsRequest.RemoveAddress request, Authorizer authorizer)
            throws IOException, RefusedException {
        boolean resets = request.reset() && open.hasAddress(request.resource(), request.address());
        if (resets) {
            endConnections(request.address(), authorizer);
        }
        synchronized (addresses) {
            authorizer.perform(() -> stops.removeAddresses(open, request.resource()));
        }
        if (resets) {
            endLeftovers(List.of(request.address()), false, LEFTOVER_DELAY_MILLIS);
        }
    }

    /// After a kill. Only the daemon knows `reset_connections`, so sockets that a surviving process has open stay.
    public void endOrphanedSockets(Collection<InetAddress> removed) {
        endLeftovers(List.copyOf(removed), true, LEFTOVER_DELAY_MILLIS);
    }

    /// Needs no lease, because it only removes sockets that can no longer serve. One address after the other, because
    /// the kernel walks all its connections for each.
    private void endLeftovers(List<InetAddress> removed, boolean orphansOnly, long delayMillis) {
        if (removed.isEmpty()) {
            return;
        }
        var address = removed.getFirst();
        chores.afterStarts(delayMillis, "closing the remaining sockets of " + address.getHostAddress(), () -> {
            boolean more = addresses.endLeftoverConnections(address, orphansOnly);
            endLeftovers(more ? removed : removed.subList(1, removed.size()), orphansOnly, LEFTOVER_PAUSE_MILLIS);
        });
    }

    /// Not under the lock: a machine with very many connections takes its time to list them, and a teardown must not wait for
    /// that. Nothing is added by it. An address is not kept because its clients cannot be told.
    private void endConnections(InetAddress address, Authorizer authorizer) throws RefusedException {
        try {
            authorizer.perform(() -> addresses.endConnections(address));
        } catch (IOException e) {
            log.warn("Cannot reset client connections, so they will time out", "address", address.getHostAddress(),
                    "error", e.getMessage());
        }
    }

    public void remove(OpenEpoch open, String resource, InetAddress address) throws IOException, RefusedException {
        stops.removeAddress(open, resource, address);
    }

    /// Lets the addresses of an open epoch live on while its lease does. The kernel's timer runs also when this guard is
    /// frozen: then it takes them away, and nobody answers for them when the next owner asks the wire.
    ///
    /// A few at a time: a teardown waits for no more than one part.
    public void keep(OpenEpoch open, Authorizer authorizer) {
        var all = new ArrayList<>(open.addresses().keySet());
        for (int from = 0; from < all.size(); from += KEPT_AT_ONCE) {
            keep(open, authorizer, all.subList(from, Math.min(all.size(), from + KEPT_AT_ONCE)));
        }
    }

    private void keep(OpenEpoch open, Authorizer authorizer, List<InetAddress> part) {
        synchronized (addresses) {
            try {
                for (var address : part) {
                    keep(open, address, authorizer);
                }
            } catch (RefusedException e) {
                return; // Without a lease, the suspension or the teardown removes them.
            }
        }
    }

    private void keep(OpenEpoch open, InetAddress address, Authorizer authorizer) throws RefusedException {
        try {
            steps.keepAddress(open, address, lifetimeSeconds, authorizer);
        } catch (IOException e) {
            log.warn("Cannot refresh a virtual IP", "address", address.getHostAddress(), "error", e.getMessage());
        }
    }

    /// Refused when it is here and nobody reaches it.
    public boolean present(OpenEpoch open, String resource, InetAddress address)
            throws IOException, RefusedException {
        var put = open.addresses().get(address);
        if (put == null || !put.resource().equals(resource)) {
            return false;
        }
        var target = put.target();
        var cutOff = addresses.cutOff(target);
        if (cutOff.isPresent()) {
            throw new RefusedException(HandsReason.NO_INTERFACE, cutOff.get(), Map.of("interface", target.link()));
        }
        return addresses.has(address);
    }

    /// Refused when somebody else answers for an address of the resource. One that is not its own is nobody's concern here.
    public void confirm(OpenEpoch open, HandsRequest.ConfirmAddress request) throws IOException, RefusedException {
        var put = open.addresses().get(request.address());
        if (put != null && put.resource().equals(request.resource())) {
            addresses.probe(put.target(), request.address(), PROBE_MILLIS);
        }
    }
}
