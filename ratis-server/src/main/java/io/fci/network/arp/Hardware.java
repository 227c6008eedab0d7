package io.fci.network.arp;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The interfaces of this machine as others see them.
///
/// @param byAddress for each address on it, the hardware address of the interface that has it
/// @param all hardware addresses of its interfaces: it answers for any of its addresses on each of them
public record Hardware(Map<InetAddress, String> byAddress, Set<String> all) {
    private static final Logger LOG = LoggerFactory.getLogger(Hardware.class);
    private static final Path KERNEL = Path.of("/sys/class/net");
    private static final String NONE = "00:00:00:00:00:00";

    public Hardware {
        byAddress = Map.copyOf(byAddress);
        all = Set.copyOf(all);
    }

    public static Hardware ofThisMachine() {
        return ofThisMachine(KERNEL);
    }

    /// All at once, as the kernel shows all addresses for each question about one.
    ///
    /// @param kernel where it has a directory for each interface
    static Hardware ofThisMachine(Path kernel) {
        var byAddress = new HashMap<InetAddress, String>();
        var all = new TreeSet<String>();
        try {
            var listed = NetworkInterface.networkInterfaces().toList();
            listed.forEach(each -> of(each).ifPresent(its -> {
                all.add(its);
                each.inetAddresses().forEach(address -> byAddress.put(address, its));
            }));
            // Java lists an interface only while it has an address, and one without answers for those of the others, too.
            if (listed.stream().allMatch(each -> isIn(kernel, each))) {
                all.addAll(allIn(kernel));
            }
        } catch (SocketException e) {
            LOG.debug("Could not list the network interfaces: error={}", e.getMessage());
        }
        return new Hardware(byAddress, all);
    }

    /// The directory may be of other interfaces than this process has: it is as old as its mount.
    private static boolean isIn(Path kernel, NetworkInterface each) {
        return text(kernel.resolve(each.getName()).resolve("ifindex"))
                .equals(Optional.of(Integer.toString(each.getIndex())));
    }

    private static Set<String> allIn(Path kernel) {
        try (var interfaces = Files.list(kernel)) {
            return interfaces
                    // A member of a bond shows the bond's address, which may be another member's after the next boot.
                    .flatMap(each -> Stream.of("address", "bonding_slave/perm_hwaddr")
                            .flatMap(name -> text(each.resolve(name)).stream()))
                    .filter(its -> its.matches("([0-9a-f]{2}:){5}[0-9a-f]{2}") && !its.equals(NONE))
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            LOG.debug("Could not read the network interfaces: path={} error={}", kernel, e.toString());
            return Set.of();
        }
    }

    private static Optional<String> text(Path file) {
        try {
            return Optional.of(Files.readString(file).strip());
        } catch (IOException e) {
            return Optional.empty(); // It was removed a moment ago, or never there.
        }
    }

    private static Optional<String> of(NetworkInterface each) {
        try {
            return Optional.ofNullable(each.getHardwareAddress()).map(HexFormat.ofDelimiter(":")::formatHex);
        } catch (SocketException e) {
            return Optional.empty(); // It was removed a moment ago.
        }
    }

    Optional<String> of(InetAddress address) {
        return Optional.ofNullable(byAddress.get(address));
    }
}
