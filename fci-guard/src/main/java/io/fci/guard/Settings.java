package io.fci.guard;

import io.fci.guard.linux.Self;
import io.fci.guard.log.Level;
import io.fci.guard.protocol.Profile;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// What a guard must know before it can start. [SettingsFile] reads it.
///
/// @param demoLoopback the whole cluster is on this machine, to be looked at
/// @param witness this node holds a lease and votes, but never changes its machine
/// @param stopSeconds how long the groups may take to stop in order when this node is told to end
record Settings(Identity identity, LeaseSettings lease, FenceSettings fence, Directories directories,
        DaemonSettings daemon, boolean demoLoopback, boolean witness, int stopSeconds, Level logLevel) {

    /// Which node of which cluster this is.
    record Identity(UUID cluster, String clusterName, String node) {}

    /// How this node's lease is had.
    ///
    /// @param addresses this node's, one for each network path
    /// @param peers whom to talk to until the first roster, this node included; empty if the cluster manages its members
    /// @param clusterKey the file with the key that all members share
    /// @param guardKey the file with this guard's own key, which may appear later
    record LeaseSettings(List<InetSocketAddress> addresses, SortedMap<String, InetSocketAddress> peers,
            Optional<Path> clusterKey, Optional<Path> guardKey, boolean insecure, Profile profile) {
        LeaseSettings {
            addresses = List.copyOf(addresses);
            peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
        }

        /// A forged acknowledgement makes two owners, so a guard on a network is never without a key by omission.
        boolean allowsUnsealed() {
            return insecure || addresses.stream().allMatch(address -> address.getAddress().isLoopbackAddress());
        }
    }

    /// What happens when a teardown fails.
    ///
    /// @param watchdog present exactly when it is what fences this node
    /// @param warning why `kind` is not the configured one
    record FenceSettings(SelfFence.Kind kind, Optional<WatchdogSettings> watchdog, Optional<String> warning) {}

    /// @param timeoutSeconds until the device restarts the machine
    record WatchdogSettings(Path device, int timeoutSeconds) {}

    record Directories(Path run, Path data) {}

    /// @param command the daemon's command line; empty: started by somebody else
    /// @param uid empty: the daemon runs as the guard's own user
    record DaemonSettings(List<String> command, OptionalInt uid, boolean lowPorts) {
        DaemonSettings {
            command = List.copyOf(command);
        }
    }

    String clusterName() {
        return identity.clusterName();
    }

    String node() {
        return identity.node();
    }

    Profile profile() {
        return lease.profile();
    }

    Optional<Path> clusterKey() {
        return lease.clusterKey();
    }

    SelfFence.Kind selfFence() {
        return fence.kind();
    }

    Optional<WatchdogSettings> watchdog() {
        return fence.watchdog();
    }

    Path run() {
        return directories.run();
    }

    Path data() {
        return directories.data();
    }

    /// An unprivileged witness cannot change its user.
    OptionalInt daemonUid() {
        return witness && !Self.root() ? OptionalInt.empty() : daemon.uid();
    }

    static String text(InetSocketAddress address) {
        var host = address.getAddress().getHostAddress();
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }
}
