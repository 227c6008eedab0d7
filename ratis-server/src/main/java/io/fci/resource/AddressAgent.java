package io.fci.resource;

import io.fci.core.state.ResourceKind;
import io.fci.resource.AddressCare.Next;
import io.fci.time.Clock;
import io.fci.transport.guard.Address;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import io.fci.transport.guard.ResourceStart;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An IPv4 or IPv6 address, which is brought and looked after as [AddressCare] says, with what its clients need: an end of their old
/// connections, and an answer to probes.
final class AddressAgent implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(AddressAgent.class);

    private final Hands hands;
    private final GroupClaim claim;
    private final String resource;
    private final ResourceKind.Address kind;
    /// Calls come one after the other, each on a thread that is started when the last one has ended.
    private final AddressCare care;
    private final Connections connections;
    private final RouteUpkeep routes;
    private final Surroundings surroundings;
    private final Clock clock;
    private final Optional<NodeProbePorts.Port> probePort;

    AddressAgent(Hands hands, GroupClaim claim, String resource, ResourceKind.Address kind,
            boolean vacated, Surroundings surroundings, Clock clock) {
        this.clock = clock;
        this.hands = hands;
        this.claim = claim;
        this.resource = resource;
        this.kind = kind;
        this.care = new AddressCare(kind, surroundings.takeEarlyProbe(kind) || vacated);
        this.surroundings = surroundings;
        this.routes = new RouteUpkeep(hands, claim, resource, kind, surroundings, clock);
        this.connections = new Connections(hands, claim, resource, address(), kind.clients().resets(),
                surroundings);
        this.probePort = kind.clients().probePort().stream()
                .mapToObj(port -> surroundings.probePorts().register(hands, claim, resource, address(), port))
                .findFirst();
    }

    @Override
    public void start() throws AgentFailed, HandsRefused, InterruptedException {
        requireNetwork();
        take(care.start());
        routes.apply();
        openProbePort();
        connections.endLast();
    }

    @Override
    public Optional<ResourceStart> prepareStart() throws AgentFailed {
        requireNetwork();
        return Optional.of(new ResourceStart.OfAddress(resource, toAdd(care.start())));
    }

    @Override
    public void finishStart(long pid) {
        connections.endLast();
    }

    private Address toAdd(Next.Add add) {
        return new Address(address(), kind.prefixLength(), kind.iface(), kind.conflictCheck() && add.asks(),
                kind.announce().count(), Duration.ofMillis(kind.announce().intervalMillis()));
    }

    /// Placement ignores a node's networks for an address on a named interface, so only a failure moves its group.
    private void requireNetwork() throws AgentFailed {
        if (!care.nodeTellsOfIt()) {
            var isolation = surroundings.isolation(kind);
            if (isolation.isPresent()) {
                throw new AgentFailed(isolation.get(), Optional.of(Reason.NO_INTERFACE));
            }
        }
    }

    private void openProbePort() throws AgentFailed, HandsRefused {
        if (probePort.isPresent()) {
            probePort.get().open();
        }
    }

    @Override
    public void leave() {
        probePort.ifPresent(NodeProbePorts.Port::unregister);
    }

    @Override
    public boolean leavesDoubt() {
        return care.leavesDoubt();
    }

    @Override
    public void stop() throws HandsRefused {
        probePort.ifPresent(NodeProbePorts.Port::unregister);
        connections.endWithAddress();
    }

    @Override
    public void check() throws AgentFailed, HandsRefused, InterruptedException {
        take(care.check());
        requireNetwork();
        routes.check();
        openProbePort();
    }

    private void take(Next first) throws AgentFailed, HandsRefused, InterruptedException {
        var next = first;
        while (!(next instanceof Next.Done)) {
            try {
                next = after(next);
            } catch (HandsRefused e) {
                var then = care.refused(e.reason(), e.getMessage(), Thread.currentThread().isInterrupted());
                if (e.reason() == Reason.ADDRESS_IN_USE && then.filter(Next.Pause.class::isInstance).isEmpty()) {
                    var who = surroundings.whoHas(kind, e);
                    throw new AgentFailed(then.map(failed -> ((Next.Failed) failed).why().replace(e.getMessage(), who))
                            .orElse(who),
                            Optional.of(e.facts().containsKey("mac")
                                    ? e.reason()
                                    : Reason.ADDRESS_ON_NODE));
                }
                next = then.orElseThrow(() -> e);
            }
        }
    }

    private Next after(Next next) throws AgentFailed, HandsRefused, InterruptedException {
        return switch (next) {
            case Next.Add add -> {
                hands.addAddress(claim, resource, toAdd(add));
                yield care.done(clock.monotonicNanos());
            }
            case Next.Look() ->
                care.seen(hands.hasAddress(claim, resource, address()), clock.monotonicNanos());
            case Next.Confirm() -> {
                hands.confirmAddress(claim, resource, address());
                yield care.done(clock.monotonicNanos());
            }
            case Next.Pause(var millis) -> {
                Thread.sleep(millis);
                yield care.again();
            }
            case Next.Done() -> next;
            case Next.Failed(var why, var reason) -> throw new AgentFailed(why, reason);
        };
    }

    @Override
    public Optional<String> mended() {
        var route = routes.report();
        var what = care.mended().or(() -> route);
        what.ifPresent(gone -> LOG.warn("Restored a virtual IP: reason={}", gone));
        return what;
    }

    private InetAddress address() {
        return InetAddress.ofLiteral(kind.ip());
    }
}
