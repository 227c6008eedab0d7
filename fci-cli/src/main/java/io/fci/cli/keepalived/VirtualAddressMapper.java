package io.fci.cli.keepalived;

import static io.fci.cli.keepalived.ImportNote.Result.CHANGED;
import static io.fci.cli.keepalived.ImportNote.Result.LOST;
import static io.fci.cli.keepalived.ImportNote.Result.MAPPED;

import io.fci.v1.IpAddress;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Maps the entries of `virtual_ipaddress`.
final class VirtualAddressMapper {
    /// One of a group's 100 resources is kept for the notify scripts.
    private static final int MAX_ADDRESSES = 99;

    record Mapped(ConfigDirective entry, AddressPrefix prefix, IpAddress.Builder spec) {}

    private VirtualAddressMapper() {}

    /// @param local interface names that not all nodes share
    /// @param taken addresses of other groups
    static List<Mapped> map(VrrpUnit unit, Set<String> local, Set<InetAddress> taken) {
        var mapped = new LinkedHashMap<InetAddress, Mapped>();
        for (var instance : unit.instances()) {
            var primary = unit.node().interfaceOf(instance);
            for (var entry : VrrpUnit.addresses(instance)) {
                var prefix = AddressPrefix.of(entry, 0);
                var device = options(entry).orElse(primary);
                if (!prefix.movable()) {
                    entry.report(LOST,
                            "FCI does not move loopback, link-local, multicast, reserved, network or broadcast addresses");
                } else if (taken.contains(prefix.ip()) || mapped.containsKey(prefix.ip())) {
                    entry.report(LOST, "the address is already imported, and FCI holds an address only once");
                } else if (mapped.size() == MAX_ADDRESSES) {
                    entry.report(LOST, "a group takes at most " + MAX_ADDRESSES + " addresses; split the instance");
                } else {
                    var spec = IpAddress.newBuilder().setAddress(prefix.toString());
                    if (!device.isEmpty() && !local.contains(device)) {
                        // keepalived takes an address of any subnet, and the nodes' subnets are unknown here.
                        spec.setInterface(device).setAllowForeignSubnet(true);
                    }
                    mapped.put(prefix.ip(), new Mapped(entry.report(MAPPED, "ip_address " + prefix), prefix, spec));
                }
            }
        }
        return List.copyOf(mapped.values());
    }

    /// Reports the options, and returns the value of `dev`.
    private static Optional<String> options(ConfigDirective entry) {
        var device = Optional.<String>empty();
        for (int i = 1; i < entry.words().size(); i++) {
            var option = entry.word(i);
            switch (option) {
                case "dev" -> device = Optional.of(entry.interfaceName(++i));
                case "label", "brd", "broadcast", "preferred_lft" -> {
                    entry.word(++i);
                    entry.report(CHANGED, "the address is added without '" + option + "'");
                }
                case "no_track", "noprefixroute", "-nodad" ->
                    entry.report(CHANGED, "the address is added without '" + option + "'");
                case "scope", "peer" -> {
                    if (!entry.word(++i).equals("global")) {
                        entry.report(LOST, "FCI has no address option '" + option + "'");
                    }
                }
                case "use_vmac", "home", "mngtmpaddr", "autojoin" ->
                    entry.report(LOST, "FCI has no address option '" + option + "'");
                default -> entry.report(LOST, "unknown text after the address; write one address per line");
            }
        }
        return device;
    }
}
