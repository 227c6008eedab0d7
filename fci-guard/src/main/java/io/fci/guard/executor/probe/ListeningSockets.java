package io.fci.guard.executor.probe;

import io.fci.guard.linux.SystemCallException;
import io.fci.guard.linux.TcpSockets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Reads the listening sockets of a network namespace.
final class ListeningSockets {
    private static final String TCP_LISTEN = "0A";
    private static final String UDP_UNCONNECTED = "07";
    private static final String UNIX_ACCEPTS = "00010000";
    private static final int MAX_LINES = 100_000;
    private static final Pattern SPACES = Pattern.compile(" +");

    /// @param address a literal, or the path of a Unix socket, whose port is 0
    record Endpoint(String protocol, String address, int port) {
        @Override
        public String toString() {
            return protocol + " " + address + (port == 0 ? "" : " port " + port);
        }
    }

    private ListeningSockets() {}

    /// Like [#read], for the guard's own namespace. `/proc/net/tcp` walks the kernel's whole table of connections,
    /// which takes milliseconds even if it is empty.
    static Map<String, Endpoint> readOwn(String protocol) throws IOException {
        if (protocol.equals("tcp")) {
            try (var kernel = TcpSockets.open()) {
                var sockets = new HashMap<String, Endpoint>();
                kernel.listeners().forEach((inode, local) -> sockets.put(link(inode.toString()),
                        new Endpoint(protocol, local.getAddress().getHostAddress(), local.getPort())));
                return sockets;
            } catch (SystemCallException e) {
                // The kernel may lack the module for sock_diag. The file has the same sockets.
            }
        }
        return read(Path.of("/proc/self"), protocol);
    }

    /// @param process the directory in `/proc` of any process in the namespace
    /// @param protocol `tcp`, `udp` or `unix`
    /// @return the sockets by the target of their links in `/proc/PID/fd`
    static Map<String, Endpoint> read(Path process, String protocol) throws IOException {
        var sockets = new HashMap<String, Endpoint>();
        for (var table : protocol.equals("unix") ? List.of(protocol) : List.of(protocol, protocol + "6")) {
            try (var lines = Files.lines(process.resolve("net/" + table), StandardCharsets.ISO_8859_1)) {
                var rows = lines.skip(1).limit(MAX_LINES).map(String::strip);
                if (protocol.equals("unix")) {
                    // A relative path is another socket in each directory.
                    rows.map(line -> SPACES.split(line, 8))
                            .filter(row -> row.length == 8 && row[3].equals(UNIX_ACCEPTS)
                                    && (row[7].startsWith("/") || row[7].startsWith("@")))
                            .forEach(row -> sockets.put(link(row[6]), new Endpoint(protocol, row[7], 0)));
                } else {
                    // The kernel lists TCP listeners first, which saves reading a busy server's connections.
                    rows.map(line -> SPACES.split(line, 11))
                            .takeWhile(row -> protocol.equals("udp") || row[3].equals(TCP_LISTEN))
                            .filter(row -> protocol.equals("tcp") || row[3].equals(UDP_UNCONNECTED))
                            .forEach(row -> sockets.put(link(row[9]), endpoint(protocol, row[1])));
                }
            } catch (NoSuchFileException e) {
                // The kernel has no IPv6, or the process has exited.
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        }
        return sockets;
    }

    private static String link(String inode) {
        return "socket:[" + inode + "]";
    }

    /// The kernel prints each 32-bit word of the address in the machine's byte order.
    private static Endpoint endpoint(String protocol, String local) {
        int colon = local.indexOf(':');
        var address = ByteBuffer.allocate(colon / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < colon; at += 8) {
            address.putInt(HexFormat.fromHexDigits(local, at, at + 8));
        }
        try {
            return new Endpoint(protocol, InetAddress.getByAddress(address.array()).getHostAddress(),
                    HexFormat.fromHexDigits(local.substring(colon + 1)));
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }
}
