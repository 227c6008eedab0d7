package io.fci.copy.postgresql;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Resolves host names in the background, because a name server must not hold up a promotion. Like a server that has
/// bound its sockets, it keeps the first answer. For the driver's thread.
final class HostLookups {
    private static final long RETRY_SECONDS = 5;

    private final Runnable wake;
    private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new HashMap<>();
    private final Set<String> unknown = new TreeSet<>();

    /// @param wake is run when a lookup has ended
    HostLookups(Runnable wake) {
        this.wake = wake;
    }

    /// Empty until a name has been resolved.
    List<InetAddress> addresses(String host) {
        var lookup = lookups.computeIfAbsent(host, _ -> begin(host, 0));
        if (!lookup.isDone()) {
            return List.of();
        }
        if (lookup.join().isEmpty()) {
            unknown.add(host);
            lookups.put(host, begin(host, RETRY_SECONDS));
        } else {
            unknown.remove(host);
        }
        return lookup.join();
    }

    List<String> unknown() {
        return List.copyOf(unknown);
    }

    void forgetAllBut(Set<String> hosts) {
        lookups.keySet().retainAll(hosts);
        unknown.retainAll(hosts);
    }

    private CompletableFuture<List<InetAddress>> begin(String host, long delaySeconds) {
        try {
            return CompletableFuture.completedFuture(List.of(InetAddress.ofLiteral(host)));
        } catch (IllegalArgumentException isName) {
            var lookup = CompletableFuture.supplyAsync(() -> resolve(host), CompletableFuture
                    .delayedExecutor(delaySeconds, TimeUnit.SECONDS, Thread.ofPlatform().daemon()::start));
            var _ = lookup.thenRun(wake);
            return lookup;
        }
    }

    private static List<InetAddress> resolve(String name) {
        try {
            return List.of(InetAddress.getAllByName(name));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
