package io.fci.config;

import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whom this daemon connects to and whom it admits: the newest list from the node file, the member file, the applied
/// state and other members. Never use it to count a quorum. Safe for use by any thread.
public final class MemberDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDirectory.class);

    private final NodeConfig config;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    /// Addresses that members reported for themselves and that the log does not have yet.
    private final Map<NodeName, List<InetAddress>> announced = new ConcurrentHashMap<>();
    /// The entries of `peers_at` that the log has yet to confirm. A confirmed one would only hide a later move.
    private final Map<NodeName, List<InetAddress>> overrides;
    private volatile KnownMembers current;
    private volatile boolean removed;
    /// The nodes of the last applied state, to skip the entries that change none. Guarded by this.
    private Object appliedNodes = this;

    public interface Subscription extends AutoCloseable {
        @Override
        void close();
    }

    private MemberDirectory(NodeConfig config) {
        this.config = config;
        this.overrides = new ConcurrentHashMap<>(config.peersAt());
        this.current = KnownMembers.of(config);
    }

    /// Starts from the node file alone.
    public static MemberDirectory of(NodeConfig config) {
        return new MemberDirectory(config);
    }

    /// Starts from the member file. A node with a log does not need the file, so damage to it is only logged.
    public static MemberDirectory open(NodeConfig config) {
        var directory = new MemberDirectory(config);
        try {
            MemberFile.read(config.data(), config.peerId())
                    .filter(saved -> config.managed() || saved.hasEnrolledMember())
                    .ifPresent(directory::take);
        } catch (IOException e) {
            LOG.warn("Ignoring the member file; members come from the log: error={}", e.getMessage());
        }
        return directory;
    }

    /// As the daemon read it at its start.
    public NodeConfig config() {
        return config;
    }

    public KnownMembers current() {
        return current;
    }

    public Optional<MemberEntry> member(NodeName name) {
        return current.member(name);
    }

    public List<NodeName> others() {
        return current.members().keySet().stream().filter(name -> !name.equals(config.node())).toList();
    }

    /// Includes this node if it votes.
    public List<NodeName> voters() {
        return current.members().values().stream().filter(MemberEntry::voter).map(MemberEntry::name).toList();
    }

    /// Where to connect to a member; empty if it is unknown.
    public List<InetAddress> addressesOf(NodeName name) {
        if (name.equals(config.node())) {
            return config.addresses();
        }
        return member(name).map(member -> announced.getOrDefault(name, configured(member))).orElse(List.of());
    }

    private List<InetAddress> configured(MemberEntry member) {
        var fromFile = config.nodes().get(member.name());
        if (!config.managed() && !member.enrolled() && fromFile != null) {
            return List.of(fromFile);
        }
        return overrides.getOrDefault(member.name(), member.addresses());
    }

    /// The host:port of each member's API, by name.
    public Map<String, String> apiAddresses() {
        var addresses = new TreeMap<String, String>();
        current.members().keySet().forEach(name -> addressesOf(name).stream().findFirst()
                .ifPresent(first -> addresses.put(name.value(), config.ports().at(first).api())));
        return addresses;
    }

    /// Whether a list has shown that this node was removed or replaced.
    public boolean isRemoved() {
        return removed;
    }

    /// Takes another member's word for it.
    public void markRemoved() {
        removed = true;
    }

    /// Called after each change, possibly on the thread that applies the log: the listener must not block.
    public Subscription onChange(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /// Takes the members of an applied state, unless a newer list is known.
    @SuppressWarnings("ReferenceEquality")
    public void applied(State state) {
        synchronized (this) {
            if (state.nodes() == appliedNodes || state.nodes().isEmpty() || state.revision() <= current.revision()) {
                return;
            }
            appliedNodes = state.nodes();
        }
        offer(KnownMembers.of(state));
    }

    /// Takes a list of this era if it is newer than the present one.
    public void offer(KnownMembers offered) {
        boolean changed;
        synchronized (this) {
            var before = current;
            if (offered.revision() <= before.revision()) {
                return;
            }
            removed |= before.member(config.node()).isPresent()
                    && offered.hasRemoved(config.node(), before.revision());
            changed = before.revision() == 0 || offered.differsFrom(before);
            take(offered);
            announced.keySet().removeIf(name -> !before.member(name).map(MemberEntry::addresses)
                    .equals(offered.member(name).map(MemberEntry::addresses)));
        }
        if (changed) {
            listeners.forEach(Runnable::run);
        }
    }

    private void take(KnownMembers known) {
        current = known;
        overrides.entrySet().removeIf(override -> known.member(override.getKey()).filter(member -> Collections
                .indexOfSubList(member.addresses(), override.getValue()) == 0).isPresent());
    }

    /// Notes where an authenticated member says that it is. A member that moved must be reached before it can log that.
    public void announce(NodeName name, List<InetAddress> addresses) {
        synchronized (this) {
            if (member(name).isEmpty() || name.equals(config.node()) || addressesOf(name).equals(addresses)) {
                return;
            }
            announced.put(name, List.copyOf(addresses));
        }
        LOG.info("A member reports new addresses: node={} addresses={}", name,
                addresses.stream().map(InetAddress::getHostAddress).toList());
        listeners.forEach(Runnable::run);
    }

    /// Whether the node is a present member, and no witness.
    public boolean isHost(NodeName node) {
        return member(node).filter(member -> !member.witness() && !member.former()).isPresent();
    }
}
