package io.fci.transport.guard;

import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/// An address to add: which, in which network (by the length of its prefix), on which interface (empty: the one that is
/// in that network), whether the wire is asked first who has it, how often it is announced, and the first pause between
/// announcements; each is twice as long as the one before.
public record Address(InetAddress address, int prefix, Optional<String> interfaceName, boolean probe, int announcements,
        Duration announcePause) {
    /// Probed, and announced five times within a second.
    public static Address of(InetAddress address, int prefix) {
        return new Address(address, prefix, Optional.empty(), true, 5, Duration.ofMillis(50));
    }
}
