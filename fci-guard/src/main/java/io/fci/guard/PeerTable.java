package io.fci.guard;

import io.fci.guard.crypto.ClusterKey;
import io.fci.guard.crypto.Members;
import io.fci.guard.lease.PathMonitor;
import io.fci.guard.linux.BootClock;
import io.fci.guard.protocol.GuardRoster;
import io.fci.guard.protocol.LeasePlaneStatus;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.Standing;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Keeps the sockets and ciphers of the peers equal to the newest roster. Other threads do the slow work here and publish
/// the result; the lease thread reads only [#peers] and [#status], which take no lock.
final class PeerTable {
    /// @param ports one for each path that could be opened
    /// @param paths present if both nodes have two addresses
    /// @param exchanges whether one of the two nodes votes: two non-voters send each other nothing
    record Peer(String name, List<InetSocketAddress> addresses, GuardKeyring.PeerKeys keys, List<PeerPort> ports,
            Optional<PathMonitor> paths, boolean exchanges) {}

    private record LocalStatus(Optional<String> publicKey, List<String> problems) {}

    /// Of two sockets that are connected to one address, the kernel serves only one. A former member keeps its address in
    /// the log, although a present member may have it now.
    private static final Comparator<GuardRoster.Member> ADDRESS_PRECEDENCE = Comparator.<GuardRoster.Member, Boolean>comparing(
            member -> member.standing().over())
            .thenComparing(member -> !member.voter()).thenComparingLong(member -> -member.standing().incarnation());
    private static final int MAX_SHOWN_ADDRESSES = 8;

    private final Settings settings;
    private final Profile profile;
    private final GuardKeyring keyring;
    private final Selector selector;
    /// By path; a path whose local address is missing has none.
    private final Map<Integer, Strangers> sockets = new TreeMap<>();
    private GuardRoster roster = GuardRoster.EMPTY;
    private volatile Map<String, Peer> peers = Map.of();
    private volatile LocalStatus local = new LocalStatus(Optional.empty(), List.of());
    private volatile boolean renewing;

    /// Fails if none of this node's addresses can be used.
    PeerTable(Settings settings, Profile profile, GuardKeyring keyring, Selector selector) throws IOException {
        this.settings = settings;
        this.profile = profile;
        this.keyring = keyring;
        this.selector = selector;
        rebuild();
        if (sockets.isEmpty()) {
            throw new IOException(String.join("; ", local.problems()) + remedy());
        }
    }

    /// Empty if the machine has one of the configured addresses, so that the cause is another one.
    private String remedy() throws SocketException {
        var present = NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList();
        if (settings.lease().addresses().stream().map(InetSocketAddress::getAddress)
                .anyMatch(address -> address.isLoopbackAddress() || present.contains(address))) {
            return "";
        }
        var usable = present.stream().filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                .limit(MAX_SHOWN_ADDRESSES).map(InetAddress::getHostAddress).toList();
        return "; this machine has " + (usable.isEmpty() ? "no address" : String.join(", ", usable))
                + ". Restore the configured address, or set the new one in the configuration file and restart FCI";
    }

    /// The same object until something changes.
    Map<String, Peer> peers() {
        return peers;
    }

    LeasePlaneStatus status(Map<String, Integer> failedPaths) {
        var present = local;
        return new LeasePlaneStatus(present.publicKey(), failedPaths, present.problems());
    }

    void renewing(boolean now) {
        renewing = now;
    }

    /// Must return before the lease thread gets the same roster: a voter's name must never count while the key or address
    /// of an earlier node of that name is still accepted.
    synchronized void update(GuardRoster offered) {
        if (offered.revision() >= roster.revision()) {
            roster = offered;
            rebuild();
        }
    }

    /// Picks up a new key file, and addresses and routes that were missing.
    void refresh() {
        // Not under the lock: a stalled disk must not hold up the daemon's rosters and the messages behind them.
        keyring.reload();
        synchronized (this) {
            rebuild();
        }
    }

    /// How many datagrams have come from addresses of no peer.
    synchronized long countStrangers() throws IOException {
        long count = 0;
        for (var socket : sockets.values()) {
            count += socket.count();
        }
        return count;
    }

    private void rebuild() {
        long now = BootClock.now();
        var problems = new ArrayList<String>();
        bind(problems);
        keyring.follow(now, roster, renewing);
        var members = roster.members().isEmpty() ? configuredMembers() : roster.members();
        boolean votes = members.stream().anyMatch(member -> member.voter() && member.name().equals(settings.node()));
        var next = new TreeMap<String, Peer>();
        var unreachable = new TreeMap<String, String>();
        var taken = new HashSet<InetSocketAddress>();
        for (var member : members.stream().sorted(ADDRESS_PRECEDENCE).toList()) {
            if (!member.name().equals(settings.node())) {
                next.put(member.name(), peer(member, keyring.keysFor(now, member.guardKey()), votes || member.voter(),
                        taken, unreachable));
            }
        }
        var before = peers;
        if (!next.equals(before)) {
            peers = next;
            closeUnused(before, problems);
            selector.wakeup();
        }
        if (!unreachable.isEmpty()) {
            problems.add("cannot open the lease path to " + unreachable.firstKey() + ": "
                    + unreachable.firstEntry().getValue());
        }
        problems.addAll(keyring.problems());
        local = new LocalStatus(keyring.publicKey(), problems);
    }

    private List<GuardRoster.Member> configuredMembers() {
        return settings.lease().peers().keySet().stream()
                .map(name -> new GuardRoster.Member(new Standing(name, 0, true), true, false, 0, List.of(),
                        Optional.empty()))
                .toList();
    }

    private void bind(List<String> problems) {
        var own = settings.lease().addresses();
        for (int path = 0; path < own.size(); path++) {
            try {
                if (!sockets.containsKey(path)) {
                    sockets.put(path, new Strangers(own.get(path)));
                }
            } catch (IOException e) {
                problems.add("cannot use the lease address " + Settings.text(own.get(path)) + ": " + e.getMessage());
            }
        }
    }

    /// @param taken the addresses of the members that precede this one
    private Peer peer(GuardRoster.Member member, GuardKeyring.PeerKeys keys, boolean exchanges,
            Set<InetSocketAddress> taken,
            Map<String, String> unreachable) {
        var name = member.name();
        var own = settings.lease().addresses();
        var addresses = member.addresses().isEmpty()
                ? Stream.ofNullable(settings.lease().peers().get(name)).toList()
                : member.addresses();
        int count = Math.min(own.size(), addresses.size());
        var old = Optional.ofNullable(peers.get(name));
        var paths = old.filter(peer -> peer.addresses().equals(addresses)).flatMap(Peer::paths)
                .or(() -> count > 1 ? Optional.of(new PathMonitor(profile)) : Optional.empty());
        var ports = new ArrayList<PeerPort>();
        for (int path = 0; path < count; path++) {
            var port = old.isPresent() ? find(old.get(), path, addresses.get(path)) : Optional.<PeerPort>empty();
            if (!taken.add(addresses.get(path))) {
                if (member.isExpected()) {
                    unreachable.put(name, "another member has the address " + Settings.text(addresses.get(path)));
                }
            } else if (port.isPresent()) {
                port.get().cipher(cipher(name, keys, Optional.of(old.get().keys()), port.map(PeerPort::cipher)));
                ports.add(port.get());
            } else if (sockets.containsKey(path)) {
                try {
                    ports.add(new PeerPort(path, own.get(path), addresses.get(path), sockets.get(path),
                            cipher(name, keys, Optional.empty(), Optional.empty()), selector));
                } catch (IOException e) {
                    unreachable.put(name, e.getMessage());
                }
            }
        }
        return new Peer(name, addresses, keys, List.copyOf(ports), paths, exchanges);
    }

    private static Optional<PeerPort> find(Peer peer, int path, InetSocketAddress address) {
        return peer.ports().stream().filter(port -> port.path() == path && port.address().equals(address)).findFirst();
    }

    /// Keeps the sessions of keys that have not changed.
    private PeerCipher cipher(String peer, GuardKeyring.PeerKeys keys, Optional<GuardKeyring.PeerKeys> oldKeys,
            Optional<PeerCipher> old) {
        boolean samePairwise = oldKeys.filter(before -> before.pairwise().equals(keys.pairwise())).isPresent();
        boolean sameShared = oldKeys.filter(before -> before.shared().equals(keys.shared())).isPresent();
        Function<ClusterKey, Members> sessions = secret -> new Members(secret, settings.identity().cluster(),
                settings.node(), List.of(peer), BootClock::now);
        return new PeerCipher(peer, samePairwise ? old.flatMap(PeerCipher::pairwise) : keys.pairwise().map(sessions),
                sameShared ? old.flatMap(PeerCipher::shared) : keys.shared().map(sessions), keys.unsealed());
    }

    private void closeUnused(Map<String, Peer> before, List<String> problems) {
        var used = peers.values().stream().flatMap(peer -> peer.ports().stream()).collect(Collectors.toSet());
        for (var port : before.values().stream().flatMap(peer -> peer.ports().stream()).toList()) {
            try {
                if (!used.contains(port)) {
                    port.close();
                }
            } catch (IOException e) {
                problems.add("cannot close the lease socket of " + port.name() + ": " + e.getMessage());
            }
        }
    }
}
