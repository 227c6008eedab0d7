package io.fci.guard.linux;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// A program for the kernel's filter of a socket (classic BPF, `linux/filter.h`). Pure.
final class FrameFilter {
    private static final int LOAD_SHORT = 0x28;
    private static final int LOAD_BYTE = 0x30;
    private static final int JUMP_IF_EQUAL = 0x15;
    private static final int RETURN = 0x06;
    private static final int WHOLE_FRAME = -1;

    private FrameFilter() {}

    /// Of Ethernet frames with IPv6, those with neighbour solicitations and advertisements.
    ///
    /// @return instructions of 8 bytes
    static byte[] neighbourDiscovery() {
        var program = ByteBuffer.allocate(7 * 8).order(ByteOrder.nativeOrder());
        // Jumps count the instructions that they skip.
        add(program, LOAD_BYTE, 0, 0, 20);
        add(program, JUMP_IF_EQUAL, 0, 4, EthernetFrames.ICMP_V6);
        add(program, LOAD_BYTE, 0, 0, 54);
        add(program, JUMP_IF_EQUAL, 1, 0, EthernetFrames.SOLICITATION & 0xff);
        add(program, JUMP_IF_EQUAL, 0, 1, EthernetFrames.ADVERTISEMENT & 0xff);
        add(program, RETURN, 0, 0, WHOLE_FRAME);
        add(program, RETURN, 0, 0, 0);
        return program.array();
    }

    /// The netlink notifications of every other type. The kernel sends each in a packet of its own.
    static byte[] netlinkExcept(int type) {
        // The header has the machine's byte order, but a filter loads in network order.
        short loaded = ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN)
                ? (short) type
                : Short.reverseBytes((short) type);
        var program = ByteBuffer.allocate(4 * 8).order(ByteOrder.nativeOrder());
        add(program, LOAD_SHORT, 0, 0, 4);
        add(program, JUMP_IF_EQUAL, 1, 0, Short.toUnsignedInt(loaded));
        add(program, RETURN, 0, 0, WHOLE_FRAME);
        add(program, RETURN, 0, 0, 0);
        return program.array();
    }

    private static void add(ByteBuffer program, int code, int skipIfTrue, int skipIfFalse, int value) {
        program.putShort((short) code).put((byte) skipIfTrue).put((byte) skipIfFalse).putInt(value);
    }
}
