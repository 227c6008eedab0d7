package io.fci.guard.executor.address;

import io.fci.guard.executor.ownership.Authority;
import io.fci.guard.executor.ownership.EpochTable;
import io.fci.guard.executor.ownership.OpenEpoch;
import io.fci.guard.host.Addresses;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/// Hears from the kernel what becomes of the addresses of resources and of the interfaces that they are on, and tells the
/// daemon at once which resource it should look after. What follows is the daemon's affair: its check may find that all is
/// well again. Nothing is reported without a valid lease, because a suspension removes addresses on purpose.
public final class AddressWatch {
    private static final int WAIT_MILLIS = 1_000;

    private final Addresses addresses;
    private final Authority authority;
    private final EpochTable epochs;
    private final Consumer<ToDaemon> events;
    private final Consumer<Set<Integer>> back;
    private final Log log;

    /// @param back told of interfaces that others can be reached over again
    public AddressWatch(Addresses addresses, Authority authority, Consumer<ToDaemon> events,
            Consumer<Set<Integer>> back, Log log) {
        this.addresses = addresses;
        this.authority = authority;
        this.epochs = authority.epochs();
        this.events = events;
        this.back = back;
        this.log = log;
    }

    /// On a thread of its own, for as long as this process lives.
    public void start() {
        addresses.onRouteChange(this::routesChanged);
        Thread.ofPlatform().daemon().name("addresses").start(() -> {
            while (true) {
                try {
                    take(addresses.awaitNews(WAIT_MILLIS));
                } catch (IOException e) {
                    // The kernel is out of something; the daemon's own checks of its addresses still stand.
                    log.warn("Cannot watch virtual IPs", "error", e.getMessage());
                }
            }
        });
    }

    private void take(Addresses.News news) throws IOException {
        for (var address : news.removed()) {
            // One that was removed for good has no owner by now, which is known without asking the kernel.
            var owner = epochs.ownerOf(address);
            if (owner.isPresent()) {
                check(owner.get(), address, () -> !addresses.has(address));
            }
        }
        if (news.lost()) {
            checkAll();
        }
        for (var address : news.down().isEmpty() ? List.<InetAddress>of() : epochs.addressesOn(news.down())) {
            var owner = epochs.ownerOf(address);
            if (owner.isPresent()) {
                linkWasDown(owner.get(), address);
            }
        }
        if (!news.up().isEmpty()) {
            back.accept(news.up());
        }
    }

    /// A link that is up again has still lost its routes, so the daemon checks in any case. But the report may be older
    /// than the address, because a tunnel's device is down when it is created, and that deserves no warning.
    private void linkWasDown(OpenEpoch open, InetAddress address) throws IOException {
        if (!authority.forUpkeep(open.claim()).isInterrupted() && requestCheck(open, address)
                && isUnreachable(open, address)) {
            log.warn("Address was removed, or its interface is down", "address", address.getHostAddress());
        }
    }

    /// For when notifications were lost, or ignored during a suspension.
    public void checkAll() throws IOException {
        for (var open : epochs.all()) {
            for (var address : open.addresses().keySet()) {
                check(open, address, () -> isUnreachable(open, address));
            }
        }
    }

    private boolean isUnreachable(OpenEpoch open, InetAddress address) throws IOException {
        var assigned = open.addresses().get(address);
        return assigned != null && (!addresses.has(address) || addresses.cutOff(assigned.target()).isPresent());
    }

    private interface Fault {
        boolean exists() throws IOException;
    }

    /// The authorization spans the reading, so a removal by suspension is not reported even after the resumption.
    private void check(OpenEpoch open, InetAddress address, Fault fault) throws IOException {
        var authorization = authority.forUpkeep(open.claim());
        if (fault.exists() && !authorization.isInterrupted() && requestCheck(open, address)) {
            log.warn("Address was removed, or its interface is down", "address", address.getHostAddress());
        }
    }

    private void routesChanged(InetAddress address) {
        epochs.ownerOf(address).filter(open -> !authority.forUpkeep(open.claim()).isInterrupted())
                .ifPresent(open -> requestCheck(open, address));
    }

    /// @return false if the address belongs to no resource any more, or the daemon no longer manages the group
    private boolean requestCheck(OpenEpoch open, InetAddress address) {
        var assigned = open.addresses().get(address);
        if (assigned == null || open.isStopping() || open.incarnation() != authority.lease().state().incarnation()) {
            return false;
        }
        events.accept(new ToDaemon.AddressLost(open.id().group(), open.id().epoch(), assigned.resource(), address));
        return true;
    }
}
