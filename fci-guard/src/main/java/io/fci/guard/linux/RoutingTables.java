package io.fci.guard.linux;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/// The IPv4 routes of all tables. For one thread at a time, except [#awaitChange].
public final class RoutingTables {
    static final int RTM_NEWROUTE = 24;
    static final int RTM_DELROUTE = 25;
    static final int RTM_GETROUTE = 26;
    static final int NETLINK_ROUTE = 0;
    private static final int RTMGRP_IPV4_ROUTE = 0x40;
    private static final int NLM_F_REPLACE = 0x100;
    private static final int NLM_F_CREATE = 0x400;
    private static final int NLM_F_APPEND = 0x800;
    private static final byte AF_INET = 2;

    private final Netlink requests = Netlink.open(NETLINK_ROUTE);
    private final Netlink notifications = Netlink.open(NETLINK_ROUTE);

    /// @param first whether it comes first among the routes with its key
    public record Entry(Route route, boolean first) {
        /// The kernel can replace only the first route of a key.
        int flags() {
            return NLM_F_CREATE | (first ? NLM_F_REPLACE : NLM_F_APPEND);
        }
    }

    /// @param total the number of all routes
    public record Listing(List<Entry> matches, int total) {}

    public RoutingTables() throws SystemCallException {
        notifications.join(RTMGRP_IPV4_ROUTE);
    }

    /// Returns when a notification is pending, or after the timeout.
    public void awaitChange(int millis) throws SystemCallException {
        notifications.awaitNews(millis);
    }

    /// Consumes the pending notifications. True if one concerns a matching route, or if some were lost.
    public boolean changed(Predicate<Route> relevant) throws SystemCallException {
        var found = new AtomicBoolean();
        try {
            notifications.news((message, at) -> Route.parse(message, at).filter(relevant)
                    .ifPresent(_ -> found.set(true)));
            return found.get();
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ENOBUFS) {
                throw e;
            }
            return true;
        }
    }

    public Listing list(Predicate<Route> wanted, int maxMatches) throws SystemCallException {
        var matches = new ArrayList<Entry>();
        var total = new AtomicInteger();
        var lastKey = new AtomicReference<Route.Key>();
        var request = new byte[12];
        request[0] = AF_INET;
        requests.dump("reading routes", RTM_GETROUTE, request, RTM_NEWROUTE,
                (message, at) -> Route.parse(message, at).ifPresent(route -> {
                    var key = route.key();
                    boolean sameKey = key.equals(lastKey.getAndSet(key));
                    boolean first = total.getAndIncrement() == 0 || !sameKey;
                    if (matches.size() < maxMatches && wanted.test(route)) {
                        matches.add(new Entry(route, first));
                    }
                }), () -> {
                    matches.clear();
                    total.set(0);
                });
        return new Listing(matches, total.get());
    }

    /// Puts another route with the same key in the place of a listed one, without a gap.
    public void replace(Entry old, Route replacement) throws SystemCallException {
        boolean added = send(RTM_NEWROUTE, old.flags(), replacement, SystemCallException.EEXIST);
        if (!added || !old.first()) {
            send(RTM_DELROUTE, 0, old.route(), SystemCallException.ESRCH);
        }
    }

    /// Adds it behind any route with the same key.
    public void append(Route route) throws SystemCallException {
        send(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_APPEND, route, SystemCallException.EEXIST);
    }

    /// @return false if the kernel answered with the tolerated error
    private boolean send(int type, int flags, Route route, int tolerated) throws SystemCallException {
        requests.begin(type, Netlink.REQUEST_ACK | flags).put(route.body());
        try {
            requests.acknowledged("changing the route to " + route);
            return true;
        } catch (SystemCallException e) {
            if (e.errno() != tolerated) {
                throw e;
            }
            return false;
        }
    }
}
