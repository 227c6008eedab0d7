package io.fci.guard.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;

/// Sends IP packets that are complete with their headers. One thread at a time.
public final class IpSocket implements AutoCloseable {
    private static final int RAW_WITH_HEADER = 255;

    private final Descriptor socket;

    private IpSocket(Descriptor socket) {
        this.socket = socket;
    }

    /// For packets from an address of this machine. The kernel is told which, although the packets say it: there may be a way for that
    /// address only, as there is for the end of a tunnel.
    public static IpSocket open(InetAddress from) throws SystemCallException {
        var socket = Sockets.open(Sockets.family(from), Sockets.RAW, RAW_WITH_HEADER);
        try (var arena = Arena.ofConfined()) {
            Sockets.bind(socket, Sockets.name(arena, from, 0));
        } catch (SystemCallException e) {
            socket.close();
            throw e;
        }
        return new IpSocket(socket);
    }

    /// Fails instead of waiting while packets for unresolved neighbours fill the socket's buffer: the lease could
    /// expire during that wait.
    public void send(byte[] packet, InetAddress to) throws SystemCallException {
        try (var arena = Arena.ofConfined()) {
            var message = arena.allocate(packet.length, 4);
            message.copyFrom(MemorySegment.ofArray(packet));
            Sockets.send(socket, message, Sockets.name(arena, to, 0), Sockets.DONT_WAIT);
        }
    }

    @Override
    public void close() {
        socket.close();
    }
}
