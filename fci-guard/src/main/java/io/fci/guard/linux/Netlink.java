package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// One netlink socket: requests, acknowledgements and dumps. For one thread at a time.
final class Netlink implements AutoCloseable {
    static final int REQUEST_ACK = 1 | 4;

    private static final int AF_NETLINK = 16;
    private static final int REQUEST = 1;
    private static final int ERROR = 2;
    private static final int DONE = 3;
    private static final int REQUEST_DUMP = 1 | 0x300;
    private static final int DUMP_INTERRUPTED = 0x10;
    private static final int SOL_NETLINK = 270;
    private static final int NETLINK_CAP_ACK = 10;
    private static final int NETLINK_EXT_ACK = 11;
    private static final int NLM_F_ACK_TLVS = 0x200;
    private static final int ANSWER_MILLIS = 1_000;

    private final Descriptor socket;
    private final Arena arena;
    /// As large as `in`: a route that was read may be sent back.
    private final MemorySegment out;
    private final MemorySegment in;
    private final ByteBuffer writing;
    private final ByteBuffer reading;
    private int sequence;

    private Netlink(Descriptor socket, Arena arena) {
        this.arena = arena;
        out = arena.allocate(65_536, 8);
        in = arena.allocate(65_536, 8);
        writing = out.asByteBuffer().order(ByteOrder.nativeOrder());
        reading = in.asByteBuffer().order(ByteOrder.nativeOrder());
        this.socket = socket;
    }

    /// @param protocol of the kernel's part that is spoken to
    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena.
    static Netlink open(int protocol) throws SystemCallException {
        return new Netlink(Sockets.open(AF_NETLINK, Sockets.RAW, protocol), Arena.ofShared());
    }

    /// For the calling thread only. Closing a shared arena inspects every thread of the JVM.
    @SuppressWarnings("MustBeClosedChecker")
    static Netlink openConfined(int protocol) throws SystemCallException {
        return new Netlink(Sockets.open(AF_NETLINK, Sockets.RAW, protocol), Arena.ofConfined());
    }

    /// From now on it hears of changes.
    void join(int groups) throws SystemCallException {
        var name = arena.allocate(12, 4);
        name.set(JAVA_SHORT, 0, (short) AF_NETLINK);
        name.set(JAVA_INT, 8, groups);
        Sockets.bind(socket, name);
    }

    /// Makes the kernel drop notifications of this type instead of waking the reader.
    void ignore(int type) throws SystemCallException {
        Sockets.filter(socket, FrameFilter.netlinkExcept(type));
    }

    /// Makes the kernel return its explanation with an error, in place of a copy of the request.
    void explainErrors() throws SystemCallException {
        var on = arena.allocateFrom(JAVA_INT, 1);
        Sockets.option(socket, SOL_NETLINK, NETLINK_CAP_ACK, on);
        Sockets.option(socket, SOL_NETLINK, NETLINK_EXT_ACK, on);
    }

    private String explanation() {
        return (reading.getShort(6) & NLM_F_ACK_TLVS) == 0
                ? ""
                : find(reading, 0, 36, 1).map(text -> new String(text, StandardCharsets.UTF_8).trim()).orElse("");
    }

    /// Begins a message; its body is written to what is answered.
    ByteBuffer begin(int type, int flags) {
        sequence++;
        return writing.clear().putInt(0).putShort((short) type).putShort((short) flags).putInt(sequence).putInt(0);
    }

    void attribute(int type, byte[] value) {
        writing.putShort((short) (4 + value.length)).putShort((short) type).put(value);
        while (writing.position() % 4 != 0) {
            writing.put((byte) 0);
        }
    }

    private void send() throws SystemCallException {
        writing.putInt(0, writing.position());
        Sockets.send(socket, out.asSlice(0, writing.position()), MemorySegment.NULL);
    }

    /// Sends what was begun, and returns when the kernel has done it.
    void acknowledged(String doing) throws SystemCallException {
        send();
        while (true) {
            int length = receive(doing);
            // What an earlier, timed out exchange left behind is not our answer.
            if (length >= 20 && reading.getInt(8) == sequence && reading.getShort(4) == ERROR) {
                int error = -reading.getInt(16);
                if (error != 0) {
                    throw new SystemCallException(doing, error, explanation());
                }
                return;
            }
        }
    }

    private int receive(String doing) throws SystemCallException {
        // The kernel has usually answered by the time that send returns.
        int length = Sockets.receive(socket, in, Sockets.DONT_WAIT);
        if (length >= 0) {
            return length;
        }
        if (!socket.readable(ANSWER_MILLIS)) {
            throw new SystemCallException(doing, 110); // ETIMEDOUT
        }
        return Sockets.receive(socket, in, 0);
    }

    interface Message {
        /// @param message the buffer that all messages are read from
        /// @param offset where this one begins in it
        void at(ByteBuffer message, int offset);
    }

    /// Waits up to `millis` for news and shows each message of it.
    void news(int millis, Message each) throws SystemCallException {
        if (socket.readable(millis)) {
            show(Sockets.receive(socket, in, 0), each);
        }
    }

    /// Waits up to `millis` for news without reading any, so another thread may use the socket meanwhile.
    void awaitNews(int millis) throws SystemCallException {
        socket.readable(millis);
    }

    /// Shows all news that are there, without waiting for any; ENOBUFS when some are lost.
    void news(Message each) throws SystemCallException {
        for (int length; (length = Sockets.receive(socket, in, Sockets.DONT_WAIT)) >= 0;) {
            show(length, each);
        }
    }

    private void show(int length, Message each) {
        for (int at = 0; at + 16 <= length; at += align(Math.max(16, reading.getInt(at)))) {
            each.at(reading, at);
        }
    }

    /// Asks for one entry of a table and shows it.
    ///
    /// @param wanted type of the message that is the answer
    void get(String doing, int type, byte[] body, int wanted, Message answer) throws SystemCallException {
        begin(type, REQUEST).put(body);
        send();
        while (true) {
            int length = receive(doing);
            if (length < 20 || reading.getInt(8) != sequence) {
                continue;
            }
            if (reading.getShort(4) == ERROR) {
                throw new SystemCallException(doing, -reading.getInt(16));
            }
            if (reading.getShort(4) == wanted) {
                answer.at(reading, 0);
                return;
            }
        }
    }

    /// Asks for a whole table.
    ///
    /// @param body of the request
    /// @param wanted type of the messages that are shown
    /// @param again called before each attempt: the kernel says when the table changed under the dump; a torn one could miss
    ///        an entry
    void dump(String doing, int type, byte[] body, int wanted, Message each, Runnable again)
            throws SystemCallException {
        boolean interrupted = true;
        for (int tries = 0; interrupted && tries < 10; tries++) {
            again.run();
            begin(type, REQUEST_DUMP).put(body);
            send();
            interrupted = read(doing, wanted, each, () -> false);
        }
        if (interrupted) {
            throw new SystemCallException(doing, 11);
        }
    }

    /// Reads a table that the kernel does not check for changes, until its end or until `enough` is true after a
    /// datagram. In the second case the socket can only be closed, which spares the kernel the rest of the table.
    void scan(String doing, int type, byte[] body, Message each, BooleanSupplier enough) throws SystemCallException {
        begin(type, REQUEST_DUMP).put(body);
        send();
        read(doing, type, each, enough);
    }

    private boolean read(String doing, int wanted, Message each, BooleanSupplier enough) throws SystemCallException {
        boolean interrupted = false;
        while (!enough.getAsBoolean()) {
            int length = receive(doing);
            for (int at = 0; at + 16 <= length; at += align(Math.max(16, reading.getInt(at)))) {
                if (reading.getInt(at + 8) != sequence) {
                    continue;
                }
                interrupted |= (reading.getShort(at + 6) & DUMP_INTERRUPTED) != 0;
                int kind = reading.getShort(at + 4);
                if (kind == DONE) {
                    int error = errorOfEnd(reading, at);
                    if (error != 0) {
                        throw new SystemCallException(doing, error);
                    }
                    return interrupted;
                }
                if (kind == ERROR) {
                    throw new SystemCallException(doing, -reading.getInt(at + 16));
                }
                if (kind == wanted) {
                    each.at(reading, at);
                }
            }
        }
        return interrupted;
    }

    /// A dump that broke off ends like any other, with an error number in its last message; 0: it is complete.
    static int errorOfEnd(ByteBuffer reading, int at) {
        return reading.getInt(at) >= 20 ? -reading.getInt(at + 16) : 0;
    }

    /// An attribute of a message.
    ///
    /// @param header how many bytes come before the first attribute
    static Optional<byte[]> find(ByteBuffer reading, int at, int header, int type) {
        int end = at + reading.getInt(at);
        for (int p = at + header; p + 4 <= end; p += align(Math.max(4, reading.getShort(p) & 0xffff))) {
            if ((reading.getShort(p + 2) & 0x3fff) == type) {
                byte[] value = new byte[(reading.getShort(p) & 0xffff) - 4];
                reading.get(p + 4, value);
                return Optional.of(value);
            }
        }
        return Optional.empty();
    }

    interface Attribute {
        void is(int type, byte[] value);
    }

    /// Shows the attributes that are the value of another one.
    static void each(byte[] nested, Attribute attribute) {
        var reading = ByteBuffer.wrap(nested).order(ByteOrder.nativeOrder());
        for (int p = 0, length; p + 4 <= nested.length; p += align(Math.max(4, length))) {
            length = reading.getShort(p) & 0xffff;
            attribute.is(reading.getShort(p + 2) & 0x3fff,
                    Arrays.copyOfRange(nested, p + 4, Math.clamp(p + length, p + 4, nested.length)));
        }
    }

    private static int align(int length) {
        return length + 3 & ~3;
    }

    @Override
    public void close() {
        socket.close();
        arena.close();
    }
}
