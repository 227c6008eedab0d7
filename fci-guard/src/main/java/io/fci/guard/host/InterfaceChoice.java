package io.fci.guard.host;

import io.fci.guard.host.HostAddresses.Target;
import io.fci.guard.linux.Link;
import io.fci.guard.linux.LocalAddress;
import io.fci.guard.protocol.HandsReason;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/// On which interface of this machine an address comes online.
///
/// @param own the machine's addresses that are not a guard's
record InterfaceChoice(List<Link> links, List<LocalAddress> own) {
    /// @param wanted an interface, by name or by a network (address/length) that it is in; empty: one in the network of `address`
    Target of(InetAddress address, int prefix, Optional<String> wanted) throws RefusedException {
        if (wanted.isPresent()) {
            var target = wanted.get().indexOf('/') > 0 ? inNetwork(wanted.get()) : target(called(wanted.get()));
            boolean foreign = own.stream().noneMatch(local -> local.networkHas(address));
            return new Target(target.linkIndex(), target.link(),
                    foreign && prefix < address.getAddress().length * 8 ? OptionalInt.of(prefix) : OptionalInt.empty());
        }
        int longest = own.stream().filter(local -> local.networkHas(address)).mapToInt(LocalAddress::prefix).max()
                .orElseThrow(() -> noInterface(address, prefix));
        return working(own.stream().filter(local -> local.prefix() == longest && local.networkHas(address)).toList());
    }

    Link called(String name) throws RefusedException {
        var names = String.join(", ", links.stream().map(Link::name).toList());
        return links.stream().filter(link -> link.isCalled(name)).findFirst()
                .orElseThrow(() -> new RefusedException(HandsReason.NO_INTERFACE,
                        "this node has no interface '" + name + "' (interfaces: " + names + ")",
                        Map.of("interfaces", names, RefusedException.LACKS, "has no interface '" + name + "'")));
    }

    private Target inNetwork(String network) throws RefusedException {
        int slash = network.indexOf('/');
        var one = InetAddress.ofLiteral(network.substring(0, slash));
        int length = Integer.parseInt(network.substring(slash + 1));
        var has = own.stream().filter(local -> local.prefix() == length && local.networkHas(one)).toList();
        if (has.isEmpty()) {
            throw new RefusedException(HandsReason.NO_INTERFACE, "this node has no interface in network " + network,
                    Map.of("network", network));
        }
        return working(has);
    }

    /// The first interface that works, of those that have one of the addresses.
    private Target working(List<LocalAddress> has) throws RefusedException {
        var fitting = links.stream().filter(link -> has.stream().anyMatch(local -> local.linkIndex() == link.index()))
                .toList();
        return target(fitting.stream().filter(link -> link.cutOff().isEmpty()).findFirst().orElse(fitting.getFirst()));
    }

    private static Target target(Link link) throws RefusedException {
        if (link.cutOff().isPresent()) {
            throw new RefusedException(HandsReason.NO_INTERFACE, link.cutOff().get(), Map.of("interface", link.name()));
        }
        return new Target(link.index(), link.name());
    }

    private RefusedException noInterface(InetAddress address, int prefix) {
        var network = address.getHostAddress() + "/" + prefix;
        var there = own.stream().filter(local -> !local.address().isLoopbackAddress())
                .filter(local -> local.address().getClass() == address.getClass())
                .map(local -> name(links, local) + " " + local.address().getHostAddress() + "/" + local.prefix())
                .toList();
        return new RefusedException(HandsReason.NO_INTERFACE,
                "no interface of this node is in the network of " + network
                        + " (interfaces: " + (there.isEmpty() ? "none" : String.join(", ", there)) + ")",
                Map.of("address", network));
    }

    /// Of the interface that an address is on.
    static String name(List<Link> links, LocalAddress local) {
        return links.stream().filter(link -> link.index() == local.linkIndex()).map(Link::name).findFirst()
                .orElse("interface " + local.linkIndex());
    }
}
