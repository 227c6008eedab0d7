package io.fci.consensus.ratis.workaround;

import java.net.InetAddress;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps Ratis from waiting for DNS at its start.
///
/// Ratis resolves the machine's name once, only to write it into its lock file. With an unreachable name server that takes
/// 10 s or more, so a restarted daemon would be too late to take over its node's groups.
public final class LocalHostLookup {
    private static final Logger LOG = LoggerFactory.getLogger(LocalHostLookup.class);
    private static final AtomicBoolean DONE = new AtomicBoolean();

    private LocalHostLookup() {}

    /// Initialises Ratis' class while the JDK has a cached answer. The manifest of the daemon's jar opens the JDK's package.
    public static void skip() {
        if (!InetAddress.class.getModule().isOpen("java.net", LocalHostLookup.class.getModule())
                || DONE.getAndSet(true)) {
            return;
        }
        try {
            var cache = InetAddress.class.getDeclaredField("cachedLocalHost");
            var entry = cache.getType().getDeclaredConstructor(String.class, InetAddress.class);
            cache.setAccessible(true);
            entry.setAccessible(true);
            cache.set(null, entry.newInstance("localhost", InetAddress.getLoopbackAddress()));
            try {
                Class.forName("org.apache.ratis.server.storage.RaftStorageDirectoryImpl");
            } finally {
                cache.set(null, null);
            }
        } catch (ReflectiveOperationException e) {
            LOG.warn("The start may wait for DNS unless /etc/hosts has this machine's name: error={}", e.toString());
        }
    }
}
