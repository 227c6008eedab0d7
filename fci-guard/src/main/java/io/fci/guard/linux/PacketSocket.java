package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.util.Optional;

/// Raw frames on one link. Opening is cheap, closing waits for the kernel (7 to 15 ms): keep them. One thread at a time.
public final class PacketSocket implements AutoCloseable {
    private static final int AF_PACKET = 17;
    private static final int RECEIVE_BUFFER = 8;
    private static final int RECEIVE_BUFFER_FORCE = 33;
    /// More than a thousand frames: who asks for hundreds of addresses hears as many others do the same.
    private static final int BUFFER_BYTES = 1 << 20;

    private final Descriptor socket;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment buffer = arena.allocate(2_048, 8);

    private PacketSocket(Descriptor socket) {
        this.socket = socket;
    }

    /// A socket that only sends.
    public static PacketSocket sending(int linkIndex) throws SystemCallException {
        var packet = new PacketSocket(Sockets.open(AF_PACKET, Sockets.RAW, 0));
        packet.bind(linkIndex, 0);
        return packet;
    }

    /// A socket that hears how machines find each other: ARP, or neighbour discovery.
    static PacketSocket hearing(int linkIndex, boolean ipv4) throws SystemCallException {
        var packet = new PacketSocket(Sockets.open(AF_PACKET, Sockets.RAW, 0));
        packet.prepare(!ipv4);
        packet.bind(linkIndex, ipv4 ? EthernetFrames.ARP : EthernetFrames.IPV6);
        return packet;
    }

    private void prepare(boolean filters) throws SystemCallException {
        try {
            buffer.set(JAVA_INT, 0, BUFFER_BYTES);
            enlarge(buffer.asSlice(0, 4));
            if (filters) {
                // All that a machine receives over IPv6 would come here otherwise.
                Sockets.filter(socket, FrameFilter.neighbourDiscovery());
            }
        } catch (SystemCallException e) {
            close();
            throw e;
        }
    }

    /// Root of a user namespace may not exceed the host's limit.
    private void enlarge(MemorySegment bytes) throws SystemCallException {
        try {
            Sockets.option(socket, Sockets.SOL_SOCKET, RECEIVE_BUFFER_FORCE, bytes);
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EPERM) {
                throw e;
            }
            Sockets.option(socket, Sockets.SOL_SOCKET, RECEIVE_BUFFER, bytes);
        }
    }

    private void bind(int linkIndex, int protocol) throws SystemCallException {
        var name = arena.allocate(20, 4);
        name.set(JAVA_SHORT, 0, (short) AF_PACKET);
        name.set(JAVA_SHORT, 2, Short.reverseBytes((short) protocol));
        name.set(JAVA_INT, 4, linkIndex);
        try {
            Sockets.bind(socket, name);
        } catch (SystemCallException e) {
            close();
            throw e;
        }
    }

    /// The next frame; empty: none is there.
    Optional<byte[]> receive() throws SystemCallException {
        int length = Sockets.receive(socket, buffer, Sockets.DONT_WAIT);
        return length < 0 ? Optional.empty() : Optional.of(buffer.asSlice(0, length).toArray(JAVA_BYTE));
    }

    /// Tells everyone on the link that `address` is at `mac`.
    public void announce(InetAddress address, byte[] mac) throws SystemCallException {
        for (byte[] frame : EthernetFrames.announcements(address, mac)) {
            send(frame);
        }
    }

    /// Asks a machine for its hardware address in the name of an address that is at `mac`, which it remembers with that: also one that
    /// drops announcements, as some routers and hardened systems do.
    public void introduce(InetAddress address, byte[] mac, InetAddress machine) throws SystemCallException {
        send(EthernetFrames.question(machine, mac, address));
    }

    void send(byte[] frame) throws SystemCallException {
        var message = buffer.asSlice(0, frame.length);
        message.copyFrom(MemorySegment.ofArray(frame));
        Sockets.send(socket, message, MemorySegment.NULL);
    }

    @Override
    public void close() {
        socket.close();
        arena.close();
    }
}
