package io.fci.guard.linux;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// Lists the open TCP connections of this network namespace over sock_diag. It changes nothing and needs no privilege,
/// so the daemon calls it, and the real-time guard spends no time on long lists.
public final class TcpConnections {
    /// ESTABLISHED, and CLOSE_WAIT, whose client may have finished its request and still wait for the response.
    private static final int OPEN = 1 << 1 | 1 << 8;
    /// Offsets in a message with an `inet_diag_msg`.
    private static final int FAMILY = 16;
    private static final int PORT = 20;
    private static final int REMOTE_PORT = 22;
    private static final int LOCAL = 24;
    private static final int REMOTE = 40;
    private static final int MAPPED_PREFIX_BYTES = 12;
    private static final int MAPPED_MARK = ByteBuffer.allocate(4).putInt(0, 0xffff).order(ByteOrder.nativeOrder())
            .getInt(0);

    /// The arrays are reused for the next connection. IPv4 addresses have 4 bytes, also those of dual-stack sockets.
    public interface Visitor {
        void visit(byte[] local, int port, byte[] remote, int remotePort);
    }

    private TcpConnections() {}

    /// The list is no snapshot: a connection may be repeated or missed while others open and close.
    public static void forEach(Visitor visitor) throws IOException {
        byte[][] ipv4 = new byte[2][4];
        byte[][] ipv6 = new byte[2][16];
        try (var netlink = Netlink.openConfined(TcpSockets.SOCK_DIAG)) {
            netlink.scan("reading the connections of this machine", TcpSockets.OF_ANY_FAMILY, TcpSockets.request(OPEN),
                    (message, at) -> {
                        boolean inet = message.get(at + FAMILY) == TcpSockets.INET;
                        boolean mapped = !inet && message.getLong(at + LOCAL) == 0
                                && message.getInt(at + LOCAL + 8) == MAPPED_MARK;
                        byte[][] ends = inet || mapped ? ipv4 : ipv6;
                        int skipped = mapped ? MAPPED_PREFIX_BYTES : 0;
                        message.get(at + LOCAL + skipped, ends[0]).get(at + REMOTE + skipped, ends[1]);
                        visitor.visit(ends[0], port(message, at + PORT), ends[1], port(message, at + REMOTE_PORT));
                    }, () -> false);
        }
    }

    private static int port(ByteBuffer message, int at) {
        return (message.get(at) & 0xff) << 8 | (message.get(at + 1) & 0xff);
    }
}
