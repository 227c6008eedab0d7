package io.fci.guard.host;

import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.Link;
import io.fci.guard.linux.NfTables;
import io.fci.guard.linux.RouteNetlink;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.log.Log;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The tables of the gate in the kernel, and which addresses they cover. Safe for use by several threads; may block on the
/// kernel's lock of nftables, which every `nft` on this machine takes.
final class GateTables {
    /// Others are possible, and would need quoting rules that `nft` does not have.
    private static final Predicate<String> ORDINARY = Pattern.compile("[A-Za-z0-9._:@+-]+").asMatchPredicate();
    private static final int MOST_TRIES = 20;
    private static final long RESTORE_NANOS = 1_000_000_000L;

    private final NftCommand nft;
    private final RouteNetlink links;
    private final NfTables netlink = NfTables.open();
    private final Log log;
    private final Set<InetAddress> covered = new HashSet<>();
    /// The probe ports on addresses of the node, by the virtual IP that uses them. Several may share one.
    private final Map<InetAddress, Set<InetSocketAddress>> probes = new HashMap<>();
    private final Set<Integer> hooked = new HashSet<>();
    private final List<String> concerns = new ArrayList<>();
    private volatile boolean frames = true;
    private volatile GateTimes times;
    private GateRules.Hook hook = GateRules.Hook.EGRESS;
    private long restored = Long.MIN_VALUE;

    /// Closed, over what an earlier guard left behind.
    GateTables(NftCommand nft, RouteNetlink links, Collection<InetAddress> leftBehind, GateTimes times,
            Log log) throws IOException {
        this.nft = nft;
        this.links = links;
        this.times = times;
        this.log = log;
        covered.addAll(leftBehind);
        load();
        links.links().stream().filter(Link::speaksArp).filter(link -> !ORDINARY.test(link.name()))
                .forEach(link -> concerns.add("the kernel gate cannot filter frames on interface '" + link.name()
                        + "': nft does not accept its name"));
    }

    private void load() throws IOException {
        loadFilter();
        if (!frames) {
            return;
        }
        try {
            loadFrames();
        } catch (IOException e) {
            frames = false;
            var concern = "the kernel gate cannot filter frames (" + e.getMessage()
                    + "): if the guard hangs, the node still answers ARP and NDP for its virtual IPs";
            concerns.add(concern);
            log.warn("Kernel gate cannot filter frames, so a frozen node still answers ARP and NDP",
                    "error", e.getMessage());
        }
    }

    private void loadFrames() throws IOException {
        hooked.clear();
        try {
            hook = GateRules.Hook.EGRESS;
            hookNew(GateRules.frames(covered, times, hook));
        } catch (IOException e) {
            hook = GateRules.Hook.INGRESS;
            hookNew(GateRules.frames(covered, times, hook));
            log.info("Kernel gate has no egress hook, so it filters incoming ARP requests", "error", e.getMessage());
        }
    }

    private void loadFilter() throws IOException {
        try {
            nft.load(GateRules.filter(covered, allProbes(), times));
        } catch (IOException e) {
            if (times.isEmpty()) {
                throw e;
            }
            nft.load(GateRules.filter(covered, allProbes(), GateTimes.NONE));
            times = GateTimes.NONE;
            concerns.add("the kernel gate is renewed by rule set updates (" + e.getMessage()
                    + "): listing a very large rule set may never finish");
        }
    }

    /// Any interface answers for any address of the machine, so those that came since the last time are hooked too.
    private void hookNew(String before) throws IOException {
        for (int tries = 1;; tries++) {
            var fresh = links.links().stream().filter(Link::speaksArp).filter(link -> ORDINARY.test(link.name()))
                    .filter(link -> !hooked.contains(link.index())).toList();
            if (fresh.isEmpty() && before.isEmpty()) {
                return;
            }
            try {
                nft.load(before + GateRules.hooks(fresh, hook));
                fresh.forEach(link -> hooked.add(link.index()));
                return;
            } catch (IOException e) {
                // An interface that went away in between is refused, and the whole script with it. Where containers come and go that
                // is no coincidence.
                if (tries == MOST_TRIES || areThere(fresh)) {
                    throw e;
                }
            }
        }
    }

    /// Under the same names.
    private boolean areThere(List<Link> some) throws IOException {
        var there = links.links();
        return some.stream().allMatch(link -> there.stream()
                .anyMatch(now -> now.index() == link.index() && now.name().equals(link.name())));
    }

    /// By what the rules can prolong it themselves.
    GateTimes times() {
        return times;
    }

    /// Whether frames are held back too, not only packets.
    boolean frames() {
        return frames;
    }

    synchronized List<String> concerns() {
        return List.copyOf(concerns);
    }

    /// Called before `address` comes: from then on it is reachable only while the gate is open.
    synchronized void cover(InetAddress address) {
        covered.add(address);
        try {
            addOrRestore(GateRules.cover(frames, address));
            if (frames) {
                hookNew("");
            }
        } catch (IOException e) {
            log.warn("Cannot add a virtual IP to the kernel gate, so it is not gated",
                    "address", address.getHostAddress(), "error", e.getMessage());
        }
    }

    /// Called before a probe port listens on an address of the node. It stays covered as long as `address` does.
    synchronized void coverProbe(InetAddress address, InetSocketAddress probe) throws IOException {
        var own = probes.computeIfAbsent(address, _ -> new HashSet<>());
        boolean shared = probes.values().stream().anyMatch(each -> each.contains(probe));
        own.add(probe);
        try {
            if (!shared) {
                addOrRestore(List.of(GateRules.coverProbe(probe)));
            }
        } catch (IOException e) {
            own.remove(probe);
            throw e;
        }
    }

    /// Called when the probe ports of `address` are closed. Those that another virtual IP shares stay covered.
    synchronized void uncoverProbes(InetAddress address) {
        var unused = probes.remove(address);
        if (unused == null) {
            return;
        }
        unused.removeAll(allProbes());
        try {
            if (!unused.isEmpty()) {
                netlink.apply(unused.stream().flatMap(probe -> GateRules.uncoverProbe(probe).stream()).toList(), 0);
            }
        } catch (IOException e) {
            log.warn("Cannot remove a probe port from the kernel gate", "address", address.getHostAddress(),
                    "error", e.getMessage());
        }
    }

    private void addOrRestore(List<NfTables.Change> additions) throws IOException {
        try {
            netlink.apply(additions, 0);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.ENOENT) {
                throw e;
            }
            restore();
        }
    }

    private Set<InetSocketAddress> allProbes() {
        var all = new HashSet<InetSocketAddress>();
        probes.values().forEach(all::addAll);
        return all;
    }

    /// Called when `address` is gone, or did not come.
    synchronized void uncover(InetAddress address) {
        uncoverProbes(address);
        if (!covered.remove(address)) {
            return;
        }
        try {
            netlink.apply(GateRules.uncover(frames, address), 0);
        } catch (IOException e) {
            log.warn("Cannot remove a virtual IP from the kernel gate", "address", address.getHostAddress(),
                    "error", e.getMessage());
        }
    }

    /// Called when none is here any more, also not those that the kernel took away by itself.
    synchronized void uncoverAll() {
        if (covered.isEmpty() && probes.isEmpty()) {
            return;
        }
        covered.clear();
        probes.clear();
        try {
            netlink.apply(GateRules.uncoverAll(frames), 0);
        } catch (IOException e) {
            log.warn("Cannot remove released virtual IPs from the kernel gate", "error", e.getMessage());
        }
    }

    /// Called when the tables are not there: other software may flush the whole rule set, as nftables.service does when it
    /// restarts. At most once a second, so that two of them cannot fight with all their strength.
    synchronized void restore() throws IOException {
        long now = BootClock.now();
        if (restored != Long.MIN_VALUE && now - restored < RESTORE_NANOS) {
            throw new IOException("the gate's tables were removed again within a second");
        }
        restored = now;
        load();
        log.warn("Restored the nftables tables of the kernel gate, which another program had removed");
    }

    synchronized void remove() throws IOException {
        covered.clear();
        probes.clear();
        netlink.apply(GateRules.remove(frames), 0);
    }
}
