package io.fci.network.arp;

import io.fci.core.state.GroupSpec;
import io.fci.core.state.Networks;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.State;
import io.fci.proto.journal.SightProto.SeenAddress;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import java.net.InetAddress;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// What the members of the cluster know of their own machines: which of them has an address that should be free, and which has an interface.
/// Asks them, for a bounded time. Safe for use by any thread.
public final class MemberMachines {
    private final NodeName self;
    private final Supplier<State> state;
    private final Hands hands;
    private final Others others;

    public MemberMachines(NodeName self, Supplier<State> state, Hands hands, Others others) {
        this.self = self;
        this.state = state;
        this.hands = hands;
        this.others = others;
    }

    /// Who has an address that was found to be in use. Of another machine than a member's only its hardware address is known.
    public String whoHas(ResourceKind.Address address, HandsRefused inUse) {
        var mac = Optional.ofNullable(inUse.facts().get("mac"));
        if (mac.isEmpty()) {
            // It is on this machine, and the guard said where.
            return inUse.getMessage();
        }
        return ask(address).entrySet().stream().filter(said -> said.getValue().hasOwn()).findFirst()
                .map(said -> "address " + address.ip() + " is in use by " + said.getKey() + " (hardware address "
                        + mac.get() + "), by its own configuration; stop the program that manages it there, or if none"
                        + " does: ip addr del " + address.ip() + "/"
                        + said.getValue().getOwn().getPrefixLength() + " dev " + said.getValue().getOwn().getIface())
                .orElseGet(inUse::getMessage);
    }

    /// Why an address can be on no node that may run its group, in words: none has an interface of that name. Who does not say, may have
    /// one.
    public Optional<String> withoutInterface(GroupSpec spec, ResourceKind.Address address) {
        var name = address.iface().filter(text -> !Networks.isNetwork(text));
        var possible = state.get().nodes().values().stream().filter(node -> node.mayHost(spec)).map(Node::name)
                .toList();
        if (name.isEmpty() || possible.isEmpty()) {
            return Optional.empty();
        }
        var have = new TreeMap<NodeName, String>();
        ask(address).forEach((node, said) -> {
            if (said.hasInterfaces()) {
                have.put(node, said.getInterfaces());
            }
        });
        interfacesHere(address).ifPresent(names -> have.put(self, names));
        have.keySet().retainAll(possible);
        return have.size() < possible.size()
                ? Optional.empty()
                : Optional.of("no node that may run it has an interface '" + name.get() + "' for address "
                        + address.ip() + " (" + have.entrySet().stream()
                                .map(each -> each.getKey() + ": " + each.getValue()).collect(Collectors.joining("; "))
                        + ")");
    }

    private Optional<String> interfacesHere(ResourceKind.Address address) {
        try {
            hands.look(InetAddress.ofLiteral(address.ip()), address.prefixLength(), address.iface());
            return Optional.empty();
        } catch (HandsRefused e) {
            return interfaces(e);
        }
    }

    /// Those of a machine that has none of the name that it was asked for.
    static Optional<String> interfaces(HandsRefused refused) {
        return refused.reason() == Reason.NO_INTERFACE
                ? Optional.ofNullable(refused.facts().get("interfaces"))
                : Optional.empty();
    }

    private Map<NodeName, SeenAddress> ask(ResourceKind.Address address) {
        var said = new TreeMap<NodeName, SeenAddress>();
        try {
            for (var answer : others.about(state.get(), address).entrySet()) {
                answer.getValue().get(2 * Eyes.ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                        .ifPresent(seen -> said.put(answer.getKey(), seen));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // What the others said before is still worth telling.
            return said;
        }
        return said;
    }
}
