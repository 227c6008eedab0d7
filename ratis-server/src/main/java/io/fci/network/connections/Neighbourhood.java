package io.fci.network.connections;

import io.fci.core.state.Networks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The on-link hosts and routers that this machine's kernel knows. Safe for use by any thread.
final class Neighbourhood {
    private static final Logger LOG = LoggerFactory.getLogger(Neighbourhood.class);
    /// A machine with a full Internet routing table is not read to the end.
    private static final int MAX_LINES = 10_000;
    private static final long IP_TIMEOUT_SECONDS = 2;
    private static final Pattern NEXT_HOP = Pattern.compile(" via (\\S+) dev (\\S+)");

    private final Path net;
    private final Set<String> warned = ConcurrentHashMap.newKeySet();

    record Router(InetAddress address, String iface) {}

    /// @param net the directory of "arp", "route" and "ipv6_route"
    Neighbourhood(Path net) {
        this.net = net;
    }

    /// The neighbours of one address family whose MAC address is known.
    List<InetAddress> hosts(boolean ipv4) {
        try {
            return ipv4 ? new ArpTable(net).machines() : ipv6Hosts();
        } catch (IOException | UncheckedIOException e) {
            return unreadable(ipv4 ? "ARP table" : "IPv6 neighbour table", e);
        }
    }

    /// The kernel has no file for this table.
    private static List<InetAddress> ipv6Hosts() throws IOException {
        return ip("-6", "neighbour", "show").stream().filter(line -> line.contains(" lladdr "))
                .map(line -> line.substring(0, line.indexOf(' '))).filter(Networks::isLiteral)
                .map(InetAddress::ofLiteral).distinct().toList();
    }

    private static List<String> ip(String... arguments) throws IOException {
        var ip = new ProcessBuilder(Stream.concat(Stream.of("ip"), Stream.of(arguments)).toList())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        CompletableFuture.delayedExecutor(IP_TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(ip::destroyForcibly);
        try (var output = ip.inputReader(StandardCharsets.ISO_8859_1)) {
            return output.lines().limit(MAX_LINES).toList();
        }
    }

    /// Like [#routers], but of all routing tables and with every hop of a multipath route. The router of a second
    /// network is often known only to a policy routing table. Starts a program.
    List<Router> allRouters(boolean ipv4) {
        return Stream.concat(routers(ipv4).stream(), listedRouters(ipv4).stream()).distinct().toList();
    }

    private List<Router> listedRouters(boolean ipv4) {
        try {
            return ip(ipv4 ? "-4" : "-6", "route", "show", "table", "all").stream().map(NEXT_HOP::matcher)
                    .filter(hop -> hop.find() && Networks.isLiteral(hop.group(1)))
                    .map(hop -> new Router(InetAddress.ofLiteral(hop.group(1)), hop.group(2))).toList();
        } catch (IOException | UncheckedIOException e) {
            return unreadable("policy routing tables", e);
        }
    }

    /// The next hops of the routes of one address family.
    List<Router> routers(boolean ipv4) {
        var file = net.resolve(ipv4 ? "route" : "ipv6_route");
        try (var lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.skip(ipv4 ? 1 : 0).limit(MAX_LINES).map(line -> line.strip().split("\\s+"))
                    .filter(fields -> fields.length >= 10).map(fields -> router(fields, ipv4))
                    .filter(router -> !router.address().isAnyLocalAddress()).distinct().toList();
        } catch (IOException | UncheckedIOException e) {
            return unreadable("routing table " + file, e);
        }
    }

    private static Router router(String[] fields, boolean ipv4) {
        byte[] address = ipv4
                ? ByteBuffer.allocate(4).order(ByteOrder.nativeOrder()).putInt(HexFormat.fromHexDigits(fields[2]))
                        .array()
                : HexFormat.of().parseHex(fields[4]);
        return new Router(InetAddress.ofLiteral(Networks.text(address)), fields[ipv4 ? 0 : 9]);
    }

    private <T> List<T> unreadable(String table, Exception cause) {
        if (warned.add(table)) {
            LOG.warn("Cannot read a kernel table: table={} error={}", table, cause.toString());
        }
        return List.of();
    }
}
