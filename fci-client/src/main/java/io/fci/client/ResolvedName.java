package io.fci.client;

import java.net.InetAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/// The addresses of one configured host name, each as an endpoint. A gRPC channel to the name stays with the first node
/// that accepts a connection, even if that node can answer nothing. Lookups run in the background, so that no call
/// waits for them. Thread-safe.
final class ResolvedName {
    private static final Logger LOG = Logger.getLogger(ResolvedName.class.getName());
    private static final int MAX_ADDRESSES = 128;
    private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Endpoint name;
    private final Lookup lookup;
    private final Runnable onChange;
    private volatile List<Endpoint> endpoints = List.of();
    private List<InetAddress> first;
    private boolean running;
    private long startedNanos = System.nanoTime() - MIN_INTERVAL_NANOS;

    interface Lookup {
        InetAddress[] addresses(String host) throws UnknownHostException;
    }

    /// @param onChange runs after a lookup, without a lock
    ResolvedName(Endpoint name, Lookup lookup, Runnable onChange) {
        this.name = name;
        this.lookup = lookup;
        this.onChange = onChange;
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    /// Starts a lookup, unless there is a recent one.
    synchronized void refresh() {
        if (!running && System.nanoTime() - startedNanos >= MIN_INTERVAL_NANOS) {
            running = true;
            startedNanos = System.nanoTime();
            var thread = new Thread(this::resolve, "fci-client-lookup");
            thread.setDaemon(true);
            thread.start();
        }
    }

    /// Whether more endpoints may be known in a moment. A lookup that hangs does not count.
    synchronized boolean isPending() {
        return running && System.nanoTime() - startedNanos < MIN_INTERVAL_NANOS;
    }

    private void resolve() {
        try {
            if (!usesProxy()) {
                accept(List.of(lookup.addresses(name.host())));
                onChange.run();
            }
        } catch (UnknownHostException | URISyntaxException e) {
            // The last addresses stay, and the channel to the name reports the failure.
            LOG.log(Level.FINE, "Cannot resolve an endpoint", e);
        } finally {
            synchronized (this) {
                running = false;
            }
        }
    }

    private synchronized void accept(List<InetAddress> found) {
        first = first == null ? found : first;
        // The channel to the name already leads to the only address that it has ever had.
        if (found.size() > 1 || !found.equals(first) || !endpoints.isEmpty()) {
            var addresses = new ArrayList<>(found.subList(0, Math.min(found.size(), MAX_ADDRESSES)));
            // That channel prefers the first address, so it has probably just failed.
            Collections.rotate(addresses, -1);
            endpoints = addresses.stream().distinct()
                    .map(address -> new Endpoint(name.host(), name.port(), Optional.of(address.getHostAddress())))
                    .toList();
        }
    }

    /// A proxy resolves the name itself, and must not be bypassed.
    private boolean usesProxy() throws URISyntaxException {
        var selector = ProxySelector.getDefault();
        return selector != null && selector.select(new URI("https", null, name.host(), name.port(), null, null, null))
                .stream().anyMatch(proxy -> proxy.type() != Proxy.Type.DIRECT);
    }
}
