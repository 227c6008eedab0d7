package io.fci.guard.linux;

import java.net.InetAddress;
import java.nio.ByteBuffer;

/// TCP segments with their IP headers, as bytes. Pure.
public final class TcpSegments {
    private static final int TCP = 6;
    private static final int TCP_BYTES = 20;
    private static final int ACK = 0x10;
    private static final int HOPS = 64;

    private TcpSegments() {}

    /// An empty acknowledgement. If `sequence` is outside its window, a peer that still has the connection answers with
    /// the numbers that it expects (RFC 9293, 3.10.7.4), and a host without the connection answers those with RST.
    public static byte[] tickle(InetAddress from, int port, InetAddress to, int toPort, int sequence) {
        byte[] source = from.getAddress();
        byte[] target = to.getAddress();
        var tcp = ByteBuffer.allocate(TCP_BYTES).putShort((short) port).putShort((short) toPort).putInt(sequence)
                .putInt(0).put((byte) (TCP_BYTES / 4 << 4)).put((byte) ACK).putShort((short) 0).putShort((short) 0)
                .putShort((short) 0).array();
        int sum = checksum(pseudoHeader(source, target), tcp);
        tcp[16] = (byte) (sum >> 8);
        tcp[17] = (byte) sum;
        byte[] ip = source.length == 4 ? v4(source, target) : v6(source, target);
        return ByteBuffer.allocate(ip.length + tcp.length).put(ip).put(tcp).array();
    }

    /// The kernel fills in the identification and the checksum.
    private static byte[] v4(byte[] source, byte[] target) {
        return ByteBuffer.allocate(20).put((byte) 0x45).put((byte) 0).putShort((short) (20 + TCP_BYTES))
                .putShort((short) 0).putShort((short) 0).put((byte) HOPS).put((byte) TCP).putShort((short) 0)
                .put(source).put(target).array();
    }

    private static byte[] v6(byte[] source, byte[] target) {
        return ByteBuffer.allocate(40).putInt(6 << 28).putShort((short) TCP_BYTES).put((byte) TCP).put((byte) HOPS)
                .put(source).put(target).array();
    }

    private static byte[] pseudoHeader(byte[] source, byte[] target) {
        return source.length == 4
                ? ByteBuffer.allocate(12).put(source).put(target).put((byte) 0).put((byte) TCP)
                        .putShort((short) TCP_BYTES).array()
                : ByteBuffer.allocate(40).put(source).put(target).putInt(TCP_BYTES).putInt(TCP).array();
    }

    /// RFC 1071, of parts that have an even number of bytes each.
    static int checksum(byte[]... parts) {
        int sum = 0;
        for (byte[] part : parts) {
            for (int i = 0; i < part.length; i += 2) {
                sum += (part[i] & 0xff) << 8 | part[i + 1] & 0xff;
            }
        }
        sum = (sum >>> 16) + (sum & 0xffff);
        sum += sum >>> 16;
        return ~sum & 0xffff;
    }
}
