package io.fci.guard.host;

import io.fci.guard.host.Addresses.News;
import io.fci.guard.linux.LocalAddress;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.SystemCallException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// What the kernel tells of addresses that went away and of interfaces that nobody reaches any more. For one thread.
final class AddressMonitor {
    private final RouteNetlink netlink;
    private final RouteNetlink changes = RouteNetlink.monitor();
    /// As far as the kernel has told.
    private final Set<Integer> down = new HashSet<>();

    /// @param netlink is asked for the whole where changes were lost
    AddressMonitor(RouteNetlink netlink) throws SystemCallException {
        this.netlink = netlink;
    }

    News await(int millis) throws SystemCallException {
        try {
            return news(changes.awaitChanges(millis), false);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ENOBUFS) {
                throw e;
            }
            // What is still to be read is older than what is lost.
            changes.dropChanges();
            return news(new RouteNetlink.Changes(List.of(), netlink.links()), true);
        }
    }

    private News news(RouteNetlink.Changes told, boolean lost) {
        var news = new News(told.removed().stream().filter(LocalAddress::marked).map(LocalAddress::address).toList(),
                new HashSet<>(), new HashSet<>(), lost);
        for (var link : told.links()) {
            // The kernel tells of a link whenever anything about it changed.
            if (link.cutOff().isPresent() && down.add(link.index())) {
                news.down().add(link.index());
                news.up().remove(link.index());
            } else if (link.cutOff().isEmpty() && down.remove(link.index())) {
                news.up().add(link.index());
                news.down().remove(link.index());
            }
        }
        return news;
    }
}
