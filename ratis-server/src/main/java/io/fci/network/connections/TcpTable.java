package io.fci.network.connections;

import io.fci.transport.guard.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The established TCP connections of this machine, from the files in which the kernel shows them to everybody: one line for
/// each, addresses in hexadecimal as words of the machine's byte order. For one thread.
///
/// The kernel walks through all its buckets for each of the files, which takes milliseconds also when they are empty. So they are read only
/// when its counters say that a connection has begun or ended.
final class TcpTable {
    private static final String ESTABLISHED = "01";
    private static final List<String> COUNTERS = List.of("ActiveOpens", "PassiveOpens", "CurrEstab");
    private static final String MAPPED = "0000000000000000" + word(0x0000ffff);

    private final Path v4;
    private final Path v6;
    private final Path counters;
    private Optional<Reading> last = Optional.empty();

    private record Question(List<InetAddress> addresses, int most, List<String> counts) {}

    private record Reading(Question question, List<ClientConnection> found) {}

    /// @param net the directory of "tcp", "tcp6" and "snmp"
    TcpTable(Path net) {
        this.v4 = net.resolve("tcp");
        this.v6 = net.resolve("tcp6");
        this.counters = net.resolve("snmp");
    }

    /// Those to one of the addresses, as many as `most`; of more it is not said which.
    List<ClientConnection> to(Collection<InetAddress> addresses, int most) throws IOException {
        var question = new Question(List.copyOf(addresses), most, counts());
        if (last.isPresent() && last.get().question().equals(question)) {
            return last.get().found();
        }
        // The files are no snapshot: the kernel may repeat a line if connections change between two reads.
        var found = read(addresses, most).stream().distinct().toList();
        // What changed while it was read may be missing from it.
        boolean steady = !question.counts().isEmpty() && question.counts().equals(counts());
        last = steady ? Optional.of(new Reading(question, found)) : Optional.empty();
        return found;
    }

    /// Of both families: a line of names is followed by one of numbers. Empty: the kernel does not show them.
    private List<String> counts() throws IOException {
        if (!Files.exists(counters)) {
            return List.of();
        }
        var lines = Files.readAllLines(counters).stream().filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" "))).toList();
        return lines.size() == 2 && lines.getFirst().containsAll(COUNTERS)
                ? COUNTERS.stream().map(name -> lines.getLast().get(lines.getFirst().indexOf(name))).toList()
                : List.of();
    }

    private List<ClientConnection> read(Collection<InetAddress> addresses, int most) throws IOException {
        var wanted = new HashMap<String, InetAddress>();
        for (var address : addresses) {
            var shown = shown(address.getAddress());
            wanted.put(shown, address);
            if (address.getAddress().length == 4) {
                // Of a server that listens for both families on one socket.
                wanted.put(MAPPED + shown, address);
            }
        }
        var found = new ArrayList<ClientConnection>();
        for (var file : List.of(v4, v6)) {
            if (Files.exists(file)) {
                read(file, wanted, most, found);
            }
        }
        return found;
    }

    private static void read(Path file, Map<String, InetAddress> wanted, int most, List<ClientConnection> found)
            throws IOException {
        try (var lines = Files.newBufferedReader(file, StandardCharsets.US_ASCII)) {
            for (var line = lines.readLine(); line != null && found.size() < most; line = lines.readLine()) {
                var fields = line.strip().split(" +", 5);
                if (fields.length == 5 && fields[3].equals(ESTABLISHED)) {
                    var local = fields[1].split(":");
                    var remote = fields[2].split(":");
                    var address = wanted.get(local[0]);
                    if (address != null && remote.length == 2) {
                        found.add(new ClientConnection(address,
                                new Peer(Integer.parseInt(local[1], 16), address(remote[0]),
                                        Integer.parseInt(remote[1], 16))));
                    }
                }
            }
        }
    }

    private static String shown(byte[] address) {
        var shown = new StringBuilder();
        var words = ByteBuffer.wrap(address).order(ByteOrder.nativeOrder());
        while (words.hasRemaining()) {
            shown.append(HexFormat.of().withUpperCase().toHexDigits(words.getInt()));
        }
        return shown.toString();
    }

    private static String word(int inNetworkOrder) {
        return shown(ByteBuffer.allocate(4).putInt(inNetworkOrder).array());
    }

    private static InetAddress address(String shown) throws UnknownHostException {
        var bytes = ByteBuffer.allocate(shown.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < shown.length(); at += 8) {
            bytes.putInt(Integer.parseUnsignedInt(shown, at, at + 8, 16));
        }
        return InetAddress.getByAddress(bytes.array());
    }
}
