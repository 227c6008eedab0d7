package io.fci.guard.executor.address;

import io.fci.guard.executor.ownership.Ledger;
import io.fci.guard.host.Addresses;
import io.fci.guard.log.Log;
import io.fci.guard.protocol.ToDaemon;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Set;
import java.util.function.Consumer;

/// Hears from the kernel what becomes of the addresses of resources and of the interfaces that they are on, and tells the
/// daemon at once which resource it should look after. What follows is the daemon's affair: its check may find that all is
/// well again.
public final class AddressWatch {
    private static final int WAIT_MILLIS = 1_000;

    private final Addresses addresses;
    private final Ledger ledger;
    private final Consumer<ToDaemon> events;
    private final Consumer<Set<Integer>> back;
    private final Log log;

    /// @param back told of interfaces that others can be reached over again
    public AddressWatch(Addresses addresses, Ledger ledger, Consumer<ToDaemon> events, Consumer<Set<Integer>> back,
            Log log) {
        this.addresses = addresses;
        this.ledger = ledger;
        this.events = events;
        this.back = back;
        this.log = log;
    }

    /// On a thread of its own, for as long as this process lives.
    public void start() {
        addresses.onRouteChange(this::requestCheck);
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
            // Those that are removed on purpose are nobody's by now, and that is known without asking the kernel.
            if (ledger.whose(address).isPresent() && !addresses.has(address)) {
                tell(address);
            }
        }
        if (news.lost()) {
            for (var open : ledger.all().values()) {
                for (var address : open.addresses().keySet()) {
                    if (!addresses.has(address)) {
                        tell(address);
                    }
                }
            }
        }
        if (!news.down().isEmpty()) {
            ledger.on(news.down()).forEach(this::tell);
        }
        if (!news.up().isEmpty()) {
            back.accept(news.up());
        }
    }

    private void tell(InetAddress address) {
        log.warn("Address was removed, or its interface is down", "address", address.getHostAddress());
        requestCheck(address);
    }

    /// Nothing when it belongs to no resource, or not any more.
    private void requestCheck(InetAddress address) {
        ledger.whose(address).ifPresent(whose -> events.accept(
                new ToDaemon.AddressLost(whose.getKey().group(), whose.getKey().epoch(), whose.getValue(), address)));
    }
}
