package io.fci.core.state;

import java.util.Optional;
import java.util.stream.Stream;

/// The concern with which a node says that it is cut off from networks although their links are up. It leaves those
/// networks out of its report, so only this text tells such a failure from a missing interface.
public final class Isolation {
    private static final String PREFIX = "cut off from ";
    private static final String LINK_UP = " although the link is up";

    private Isolation() {}

    /// @param networks separated by a comma and a space
    public static String concern(String networks) {
        return PREFIX + networks + LINK_UP
                + ": machines there answer another node, but not this one; check the switch port and its VLANs";
    }

    /// Words that follow the node's name; empty unless its concerns name the network of the address.
    static Optional<String> of(Node node, ResourceKind.Address address) {
        return node.concerns().stream().filter(concern -> concern.startsWith(PREFIX))
                .flatMap(concern -> Stream.of(concern.split("[, ]+"))).filter(Networks::isNetwork)
                .filter(network -> address.ifaceNetwork().map(named -> Networks.same(network, named))
                        .orElseGet(() -> Networks.contains(network, address.ip())))
                .findFirst().map(network -> "is " + PREFIX + network + LINK_UP);
    }
}
