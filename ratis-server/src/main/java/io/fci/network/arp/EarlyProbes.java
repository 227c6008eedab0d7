package io.fci.network.arp;

import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import io.fci.time.Clock;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks a failing node's addresses for conflicts while its lease expires, so that the takeover need not wait for
/// that check and can repeat it once the address is up. Thread-safe.
public final class EarlyProbes {

    /// A result is valid for this long after its round began. Also the shortest time between two rounds.
    static final long VALID_NANOS = 1_000_000_000;

    /// Every eligible voter sends these broadcasts, and later groups wait for the CPU anyway.
    private static final int MAX_ADDRESSES = 16;
    private static final Logger LOG = LoggerFactory.getLogger(EarlyProbes.class);

    private final NodeName self;
    private final Supplier<State> state;
    private final Hands hands;
    private final Clock clock;
    private final Executor threads;
    private final AtomicInteger running = new AtomicInteger();
    private Set<ResourceKind.Address> free = ConcurrentHashMap.newKeySet();
    private long roundBegan;

    /// @param threads runs each probe, which blocks
    public EarlyProbes(NodeName self, Supplier<State> state, Hands hands, Clock clock, Executor threads) {
        this.self = self;
        this.state = state;
        this.hands = hands;
        this.clock = clock;
        this.threads = threads;
        this.roundBegan = clock.monotonicNanos() - VALID_NANOS;
    }

    /// The node has missed several heartbeats. Does not block.
    public synchronized void overdue(NodeName node) {
        // Earlier results are void: this node may have taken or regained an address since.
        Set<ResourceKind.Address> results = ConcurrentHashMap.newKeySet();
        free = results;
        long now = clock.monotonicNanos();
        if (!node.equals(self) && now - roundBegan >= VALID_NANOS && running.get() == 0) {
            roundBegan = now;
            run(() -> probeAll(addressesOf(node), results));
        }
    }

    /// Whether a probe has just found no machine with this address. Each result is returned once.
    public synchronized boolean takeFree(ResourceKind.Address address) {
        return clock.monotonicNanos() - roundBegan < VALID_NANOS && free.remove(address);
    }

    private void run(Runnable task) {
        running.incrementAndGet();
        threads.execute(() -> {
            try {
                task.run();
            } finally {
                running.decrementAndGet();
            }
        });
    }

    private List<ResourceKind.Address> addressesOf(NodeName owner) {
        var current = state.get();
        var here = current.node(self);
        var addresses = new ArrayList<ResourceKind.Address>();
        for (var group : current.groups().ownedBy(owner).toList()) {
            if (here.isEmpty() || !here.get().mayHost(group.spec())) {
                continue;
            }
            for (var resource : group.inEffect().resources()) {
                // The owner could still add an address that is not online yet.
                if (resource.kind() instanceof ResourceKind.Address address && address.conflictCheck()
                        && group.resource(resource.name()).phase() == ResourceState.Phase.ONLINE
                        && addresses.size() < MAX_ADDRESSES) {
                    addresses.add(address);
                }
            }
        }
        return addresses;
    }

    /// In a false alarm the owner answers for the first address, and the others need no broadcast.
    private void probeAll(List<ResourceKind.Address> addresses, Set<ResourceKind.Address> results) {
        var remaining = addresses.iterator();
        while (remaining.hasNext()) {
            var refusal = probe(remaining.next(), results);
            if (refusal.isEmpty()) {
                remaining.forEachRemaining(address -> run(() -> probe(address, results)));
            } else if (refusal.get() != HandsRefused.Reason.NO_INTERFACE) {
                return;
            }
        }
    }

    private Optional<HandsRefused.Reason> probe(ResourceKind.Address address, Set<ResourceKind.Address> results) {
        try {
            hands.probe(InetAddress.ofLiteral(address.ip()), address.prefixLength(), address.iface());
            results.add(address);
            return Optional.empty();
        } catch (HandsRefused e) {
            LOG.debug("Address will be checked again at its start: address={} reason={}", address.ip(), e.getMessage());
            return Optional.of(e.reason());
        }
    }
}
