package io.fci.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Chooses ports that are bound later, or again after a restart. They lie below the ephemeral range, so that no
/// outgoing connection takes one in between.
final class LoopbackPorts {
    static final InetAddress HOST = InetAddress.ofLiteral("127.0.0.1");
    private static final int FIRST = 12_000;
    private static final int COUNT = 20_000;
    private static final int MAX_ATTEMPTS = 200;
    /// A random start keeps parallel JVMs apart.
    private static final AtomicInteger NEXT = new AtomicInteger(ThreadLocalRandom.current().nextInt(COUNT));

    private LoopbackPorts() {}

    static InetSocketAddress next() {
        for (int attempt = 1;; attempt++) {
            var address = new InetSocketAddress(HOST, FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT));
            try (var socket = new ServerSocket()) {
                socket.bind(address);
                return address;
            } catch (IOException e) {
                if (attempt == MAX_ATTEMPTS) {
                    throw new UncheckedIOException("cannot bind any of " + MAX_ATTEMPTS + " loopback ports", e);
                }
            }
        }
    }

    static String text(InetSocketAddress address) {
        return HOST.getHostAddress() + ":" + address.getPort();
    }
}
