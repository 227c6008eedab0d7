package io.fci.network.members;

import io.fci.config.MemberDirectory;
import io.fci.config.MemberEntry;
import io.fci.core.state.NodeName;
import io.fci.network.members.OriginalCheck.Verdict;
import io.fci.time.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// Tells a member that has moved from a copy of its disk, which has the same keys: the original still holds its lease.
/// Thread-safe.
public final class DuplicateClaims {
    /// A machine that has gone is declared lost sooner, with any profile and also after a cold start.
    static final Duration CONFIRMED = Duration.ofSeconds(25);
    private static final Duration FORGOTTEN = Duration.ofSeconds(30);

    private final MemberDirectory directory;
    private final Predicate<NodeName> holdsLease;
    private final BooleanSupplier canTell;
    private final Clock clock;
    private final Map<NodeName, Claim> claims = new TreeMap<>();

    private record Claim(InetAddress address, long firstNanos, long lastNanos) {}

    /// @param canTell whether `holdsLease` is current
    public DuplicateClaims(MemberDirectory directory, Predicate<NodeName> holdsLease, BooleanSupplier canTell,
            Clock clock) {
        this.canTell = canTell;
        this.directory = directory;
        this.holdsLease = holdsLease;
        this.clock = clock;
    }

    /// Whether the member still runs at other addresses than those that a caller with its key reports.
    synchronized Verdict judge(NodeName name, List<InetAddress> addresses) {
        var logged = directory.member(name).map(MemberEntry::addresses).orElse(List.of());
        if (!Collections.disjoint(addresses, logged) || !Collections.disjoint(addresses, directory.addressesOf(name))) {
            return Verdict.ACCEPTED;
        }
        if (!canTell.getAsBoolean()) {
            return Verdict.NO_ANSWER;
        }
        if (!holdsLease.test(name)) {
            claims.remove(name);
            return Verdict.ACCEPTED;
        }
        long now = clock.monotonicNanos();
        forgetBefore(now);
        claims.merge(name, new Claim(addresses.getFirst(), now, now),
                (earlier, next) -> new Claim(next.address(), earlier.firstNanos(), now));
        return Verdict.DUPLICATE;
    }

    private void forgetBefore(long now) {
        claims.values().removeIf(claim -> now - claim.lastNanos() > FORGOTTEN.toNanos());
    }

    public synchronized List<String> concerns() {
        forgetBefore(clock.monotonicNanos());
        return claims.entrySet().stream()
                .filter(each -> each.getValue().lastNanos() - each.getValue().firstNanos() >= CONFIRMED.toNanos())
                .flatMap(each -> directory.addressesOf(each.getKey()).stream().limit(1)
                        .map(original -> "a second machine at " + each.getValue().address().getHostAddress()
                                + " has the identity of " + each.getKey() + ", which runs at "
                                + original.getHostAddress() + "; turn the copy off"))
                .toList();
    }
}
