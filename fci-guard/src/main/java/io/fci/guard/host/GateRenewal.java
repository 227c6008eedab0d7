package io.fci.guard.host;

import io.fci.guard.linux.BootClock;
import io.fci.guard.linux.IpSocket;
import io.fci.guard.linux.NfTables;
import io.fci.guard.linux.SystemCallException;
import io.fci.guard.protocol.Steering;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/// Prolongs the gate with a packet that this machine sends to itself: a rule of the gate reads it on its way, and it arrives
/// nowhere. A change of the rules would do the same, but waits for everybody else who changes rules, makes whoever lists them begin
/// anew, and is written down by an audit daemon; and it would come twenty times a second.
///
/// Only who may make raw packets can send it. What the kernel says is left afterwards is the proof that it was read: others' rules may
/// hold it back, and somebody may have taken the gate away.
final class GateRenewal {
    /// "FCI" in letters, of the addresses that never leave a machine.
    static final String SELF = "127.70.67.73";
    /// The number for experiments, which no service uses.
    static final int PROTOCOL = 253;

    private static final InetAddress ADDRESS = InetAddress.ofLiteral(SELF);
    private static final long TICK_MILLIS = 10;

    private final NfTables netlink;
    private final GateTimes times;
    private final List<byte[]> packets;
    private IpSocket socket;

    GateRenewal(NfTables netlink, GateTimes times) {
        this.netlink = netlink;
        this.times = times;
        this.packets = times.numbered((number, _) -> packet(number)).toList();
    }

    /// The number of the time is that of the packet.
    private static byte[] packet(int number) {
        return ByteBuffer.allocate(20).put((byte) 0x45).put((byte) 0).putShort((short) 20).putShort((short) number)
                .putShort((short) 0).put((byte) 64).put((byte) PROTOCOL).putShort((short) 0).put(ADDRESS.getAddress())
                .put(ADDRESS.getAddress()).array();
    }

    /// Whether the gate was open, and is from now on for about so long, and no longer.
    boolean prolongs(long millis, boolean frames) {
        int number = times.within(millis);
        if (number == 0) {
            return false;
        }
        long most = times.millis().get(number - 1);
        long start = BootClock.now();
        try {
            if (socket == null) {
                socket = IpSocket.open(ADDRESS);
            }
            socket.send(packets.get(number - 1), ADDRESS);
            long left = GateRules.left(netlink, frames);
            // What this thread waited for the processor meanwhile is gone from it.
            long least = most - TICK_MILLIS - Steering.longest(BootClock.now() - start) / 1_000_000;
            return left >= Math.max(0, least) && left <= most;
        } catch (SystemCallException e) {
            // It has closed, or the loopback interface is down, or somebody's rules do not let the packet out.
            return false;
        }
    }
}
