package io.fci.copy.postgresql;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.fci.copy.wire.PostgresWire;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.VarHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Objects;

/// The addresses on which the kernel lets this copy's server accept connections. The guard attaches the filter to the
/// copy's cgroup and hands its table over; `io.fci.guard.linux.ListenFilter` describes the layout.
final class ListenTable {
    static final int BYTES = 8_192;
    private static final int PORT = 0;
    private static final int ANY_IPV4 = 4;
    private static final int ANY_IPV6 = 8;
    private static final int DROPPED = 12;
    private static final int SLOT_BYTES = 16;
    static final int CAPACITY = BYTES / SLOT_BYTES - 1;
    private static final int READ_WRITE = 3;
    private static final int SHARED = 1;
    private static final int TEST_MILLIS = 2_000;

    private final MemorySegment memory;

    private record Slot(long high, long low) {
        static final Slot FREE = new Slot(0, 0);

        static Slot of(InetAddress address) {
            var bytes = ByteBuffer.allocate(SLOT_BYTES).order(ByteOrder.nativeOrder()).putShort(10, (short) -1);
            bytes.put(SLOT_BYTES - address.getAddress().length, address.getAddress());
            return new Slot(bytes.getLong(0), bytes.getLong(Long.BYTES));
        }
    }

    ListenTable(MemorySegment memory) {
        this.memory = memory;
    }

    /// Call it before the server starts.
    ///
    /// @throws IOException with the reason if this process has no working filter
    static ListenTable inherited() throws IOException, InterruptedException {
        var handed = Objects.requireNonNullElse(System.getenv(PostgresWire.FILTER_VARIABLE), "it was given none");
        if (handed.equals(PostgresWire.FILTER_REQUEST)) {
            throw new IOException("the guard is of an earlier release; restart the node's service");
        }
        if (!handed.matches("[0-9]{1,4}")) {
            throw new IOException(handed);
        }
        var table = new ListenTable(map(Integer.parseInt(handed)));
        table.requireEffective();
        return table;
    }

    @SuppressWarnings("restricted")
    private static MemorySegment map(int descriptor) throws IOException {
        var linker = Linker.nativeLinker();
        var mmap = linker.downcallHandle(linker.defaultLookup().findOrThrow("mmap"),
                FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG));
        MemorySegment mapped;
        try {
            mapped = (MemorySegment) mmap.invokeExact(MemorySegment.NULL, (long) BYTES, READ_WRITE, SHARED, descriptor,
                    0L);
        } catch (Throwable e) {
            throw new AssertionError("a call into the C library threw", e);
        }
        if (mapped.address() == -1) {
            throw new IOException("the filter's table cannot be mapped");
        }
        return mapped.reinterpret(BYTES);
    }

    /// Before Linux 5.15, the use of `net_cls` or `net_prio` silently exempts sockets from their cgroup's programs.
    private void requireEffective() throws IOException, InterruptedException {
        try (var listener = ServerSocketChannel.open(); var client = SocketChannel.open()) {
            listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            setPort(listener.socket().getLocalPort());
            client.configureBlocking(false);
            client.connect(listener.getLocalAddress());
            for (int waited = 0; memory.get(JAVA_INT, DROPPED) == 0; waited++) {
                if (client.finishConnect() || waited == TEST_MILLIS) {
                    throw new IOException("the kernel does not apply the filter");
                }
                Thread.sleep(1);
            }
        } finally {
            setPort(0);
        }
    }

    /// Only while no server runs.
    void setPort(int port) {
        memory.set(JAVA_INT, PORT, port);
    }

    /// An address that stays is admitted throughout, because it keeps its slot.
    ///
    /// @param addresses a wildcard stands for its family. Those beyond [#CAPACITY] are left out
    void admit(Collection<InetAddress> addresses) {
        var missing = new LinkedHashSet<>(
                addresses.stream().filter(each -> !each.isAnyLocalAddress()).limit(CAPACITY).map(Slot::of).toList());
        var wildcards = addresses.stream().filter(InetAddress::isAnyLocalAddress)
                .map(each -> each instanceof Inet4Address ? ANY_IPV4 : ANY_IPV6).toList();
        wildcards.forEach(flag -> memory.set(JAVA_INT, flag, 1));
        for (int at = SLOT_BYTES; at < BYTES; at += SLOT_BYTES) {
            if (!missing.remove(read(at))) {
                // Half a slot must match no address: one without its low half names a network.
                write(at + Long.BYTES, 0);
                write(at, 0);
            }
        }
        for (int at = SLOT_BYTES; at < BYTES && !missing.isEmpty(); at += SLOT_BYTES) {
            if (read(at).equals(Slot.FREE)) {
                var slot = missing.removeFirst();
                write(at, slot.high());
                write(at + Long.BYTES, slot.low());
            }
        }
        memory.set(JAVA_INT, ANY_IPV4, wildcards.contains(ANY_IPV4) ? 1 : 0);
        memory.set(JAVA_INT, ANY_IPV6, wildcards.contains(ANY_IPV6) ? 1 : 0);
    }

    private Slot read(int at) {
        return new Slot(memory.get(JAVA_LONG, at), memory.get(JAVA_LONG, at + Long.BYTES));
    }

    private void write(int at, long half) {
        memory.set(JAVA_LONG, at, half);
        VarHandle.fullFence();
    }
}
