package io.fci.network.connections;

import io.fci.guard.linux.TcpConnections;
import io.fci.network.connections.ConnectionSampler.Sample;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The open TCP connections of this machine's addresses. For one thread.
///
/// The kernel walks through all its buckets for each list, which takes milliseconds even if they are empty. So it is
/// asked only when its counters say that a connection has opened or closed.
final class TcpTable {
    private static final List<String> COUNTERS = List.of("ActiveOpens", "PassiveOpens", "CurrEstab");
    private static final Path SNMP = Path.of("/proc/net/snmp");

    private final int limit;
    private Optional<Reading> last = Optional.empty();

    private record Reading(Map<InetAddress, String> groups, List<String> counts, Map<InetAddress, Sample> found) {}

    /// @param limit of all addresses together
    TcpTable(int limit) {
        this.limit = limit;
    }

    /// Leaves out the addresses without connections.
    ///
    /// @param groups the group of each address
    Map<InetAddress, Sample> to(Map<InetAddress, String> groups) throws IOException {
        if (groups.isEmpty()) {
            last = Optional.empty();
            return Map.of();
        }
        var counts = counts();
        if (last.isPresent() && last.get().counts().equals(counts) && last.get().groups().equals(groups)) {
            return last.get().found();
        }
        var sampler = new ConnectionSampler(groups, limit);
        TcpConnections.forEach(sampler::add);
        // What changed while it was read may be missing from it.
        boolean steady = !counts.isEmpty() && counts.equals(counts());
        var found = sampler.finish();
        last = steady ? Optional.of(new Reading(groups, counts, found)) : Optional.empty();
        return found;
    }

    /// The first list links the system calls, which would take CPU time from a service that has just failed over.
    static void warmUp() throws IOException {
        TcpConnections.forEach((_, _, _, _) -> {});
    }

    /// Of both families: a line of names is followed by one of numbers. Empty: the kernel does not show them.
    private static List<String> counts() throws IOException {
        if (!Files.exists(SNMP)) {
            return List.of();
        }
        var lines = Files.readAllLines(SNMP).stream().filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" "))).toList();
        return lines.size() == 2 && lines.getFirst().containsAll(COUNTERS)
                ? COUNTERS.stream().map(name -> lines.getLast().get(lines.getFirst().indexOf(name))).toList()
                : List.of();
    }
}
