package io.fci.network.connections;

import io.fci.core.state.Networks;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The machines on the same links that this one has spoken with of late over IPv4, from the file in which the kernel shows them to everybody:
/// address, type, flags, hardware address, mask and interface of each in a line.
final class ArpTable {
    private static final int COMPLETE = 0x2;

    private final Path file;

    /// @param net the directory of "arp"
    ArpTable(Path net) {
        this.file = net.resolve("arp");
    }

    List<InetAddress> machines() throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        try (var lines = Files.lines(file, StandardCharsets.US_ASCII)) {
            return lines.map(line -> line.strip().split(" +")).filter(ArpTable::isKnown)
                    .map(fields -> InetAddress.ofLiteral(fields[0])).distinct().toList();
        }
    }

    private static boolean isKnown(String[] fields) {
        return fields.length == 6 && Networks.isLiteral(fields[0]) && (Integer.decode(fields[2]) & COMPLETE) != 0;
    }
}
