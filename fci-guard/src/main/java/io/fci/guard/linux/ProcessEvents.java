package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/// Tells which processes were created, called `exec`, changed their name or exited. Not thread-safe.
///
/// A dummy event of `perf_event_open(2)` on each CPU samples nothing, but receives these records. The kernel writes
/// each one during the system call that causes it, and wakes no thread. Unlike the proc connector, this also works in
/// network and pid namespaces.
@SuppressWarnings("restricted")
public final class ProcessEvents implements AutoCloseable {
    private static final boolean ARM = System.getProperty("os.arch").equals("aarch64");
    private static final long READ = ARM ? 63 : 0;
    private static final long MMAP = ARM ? 222 : 9;
    private static final long MUNMAP = ARM ? 215 : 11;
    private static final long PERF_EVENT_OPEN = ARM ? 241 : 298;
    private static final MethodHandle SYSCALL = Libc.variadic("syscall", 1, FunctionDescriptor.of(JAVA_LONG,
            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));
    private static final MethodHandle PAGE_SIZE = Libc.plain("getpagesize", FunctionDescriptor.of(JAVA_INT));

    private static final int ATTRIBUTE_BYTES = 64;
    private static final int TYPE_SOFTWARE = 1;
    private static final long COUNT_DUMMY = 9;
    private static final long FORMAT_TIME_ENABLED = 1;
    private static final long REPORT_COMM_AND_TASK = 1 << 9 | 1 << 13;
    private static final long FLAG_CLOEXEC = 8;
    private static final long PROT_READ_WRITE = 3;
    private static final long MAP_SHARED = 1;
    /// Offsets in the first page of the mapping.
    private static final long HEAD = 1_024;
    private static final long TAIL = 1_032;
    private static final int RECORD_COMM = 3;
    private static final int RECORD_EXIT = 4;
    private static final int RECORD_FORK = 7;
    /// More than the longest record together with a report of lost ones.
    private static final int FULL_MARGIN_BYTES = 128;

    /// A short-lived process takes about 100 bytes.
    private static final int TOTAL_BYTES = 1_024 * 1_024;
    private static final int MIN_RING_BYTES = 16 * 1_024;
    private static final int MAX_RING_BYTES = 256 * 1_024;

    private final Map<Integer, Ring> rings = new TreeMap<>();
    private final MemorySegment attributes = Arena.ofAuto().allocate(ATTRIBUTE_BYTES, 8);
    private final MemorySegment counters = Arena.ofAuto().allocate(16, 8);
    private final int pageBytes = pageBytes();
    private final int possibleCpus;
    private final int ringBytes;

    private record Ring(Descriptor event, MemorySegment memory) {}

    /// Fails without `CAP_PERFMON` or `CAP_SYS_ADMIN` on the host, and where a security policy forbids the call.
    public ProcessEvents() throws SystemCallException {
        attributes.set(JAVA_INT, 0, TYPE_SOFTWARE);
        attributes.set(JAVA_INT, 4, ATTRIBUTE_BYTES);
        attributes.set(JAVA_LONG, 8, COUNT_DUMMY);
        attributes.set(JAVA_LONG, 32, FORMAT_TIME_ENABLED);
        attributes.set(JAVA_LONG, 40, REPORT_COMM_AND_TASK);
        // The kernel is asked for each CPU, because a container's /sys may show only some of them.
        int cpu = 0;
        int online = 0;
        try {
            for (;; cpu++) {
                var event = open(cpu);
                event.ifPresent(Descriptor::close);
                online += event.isPresent() ? 1 : 0;
            }
        } catch (SystemCallException e) {
            if (e.errno() != SystemCallException.EINVAL || online == 0) {
                throw e;
            }
        }
        possibleCpus = cpu;
        ringBytes = Math.max(pageBytes,
                Math.clamp(Integer.highestOneBit(TOTAL_BYTES / online), MIN_RING_BYTES, MAX_RING_BYTES));
    }

    /// Passes on the pids of the processes that have changed since the last call, some of them repeatedly.
    ///
    /// @return false if others may have changed too: at the first call, after an overflow, and after CPU hotplug
    public boolean drain(IntConsumer changed) throws SystemCallException {
        boolean complete = true;
        for (int cpu = 0; cpu < possibleCpus; cpu++) {
            var ring = rings.get(cpu);
            if (ring != null && isEnabled(ring)) {
                complete &= drain(ring.memory(), changed);
                continue;
            }
            if (ring != null) {
                release(rings.remove(cpu));
                complete = false;
            }
            var event = open(cpu);
            if (event.isPresent()) {
                rings.put(cpu, map(event.get()));
                complete = false;
            }
        }
        return complete;
    }

    private boolean drain(MemorySegment memory, IntConsumer changed) {
        long tail = memory.get(JAVA_LONG, TAIL);
        long head = memory.get(JAVA_LONG, HEAD);
        VarHandle.acquireFence();
        boolean complete = true;
        for (long at = tail; at < head; at += Short.toUnsignedInt(memory.get(JAVA_SHORT, offset(at + 6)))) {
            int type = memory.get(JAVA_INT, offset(at));
            if (type == RECORD_COMM || type == RECORD_FORK || type == RECORD_EXIT) {
                int pid = memory.get(JAVA_INT, offset(at + 8));
                int thread = memory.get(JAVA_INT, offset(at + (type == RECORD_COMM ? 12 : 16)));
                // A process outside this pid namespace has the pid 0. A thread that calls exec is the main one by then.
                if (pid > 0 && pid == thread) {
                    changed.accept(pid);
                }
            } else {
                complete = false;
            }
        }
        VarHandle.fullFence();
        memory.set(JAVA_LONG, TAIL, head);
        VarHandle.fullFence();
        // The kernel reports lost records only with the next one, and the ring may have filled up during this call.
        return complete && memory.get(JAVA_LONG, HEAD) - tail < ringBytes - FULL_MARGIN_BYTES;
    }

    private long offset(long position) {
        return pageBytes + (position & (ringBytes - 1));
    }

    /// The kernel silently ends the event of a CPU that goes offline, as in a suspend. Its time then stands still.
    private boolean isEnabled(Ring ring) throws SystemCallException {
        long before = enabledNanos(ring);
        return enabledNanos(ring) > before;
    }

    private long enabledNanos(Ring ring) throws SystemCallException {
        long length = call(READ, ring.event().number(), counters.address(), counters.byteSize(), 0, 0);
        if (length < 0) {
            throw Libc.failed("read of a perf event");
        }
        return length == counters.byteSize() ? counters.get(JAVA_LONG, 8) : 0;
    }

    /// Empty if the CPU is offline.
    private Optional<Descriptor> open(int cpu) throws SystemCallException {
        long number = call(PERF_EVENT_OPEN, attributes.address(), -1, cpu, -1, FLAG_CLOEXEC);
        if (number < 0 && Libc.errno() != SystemCallException.ENODEV) {
            throw Libc.failed("perf_event_open");
        }
        return number < 0 ? Optional.empty() : Optional.of(new Descriptor((int) number));
    }

    private Ring map(Descriptor event) throws SystemCallException {
        long length = (long) pageBytes + ringBytes;
        long address = call(MMAP, 0, length, PROT_READ_WRITE, MAP_SHARED, event.number());
        if (address == -1) {
            var failure = Libc.failed("mmap of a perf event");
            event.close();
            throw failure;
        }
        return new Ring(event, MemorySegment.ofAddress(address).reinterpret(length));
    }

    private static void release(Ring ring) {
        // It fails only for an invalid range.
        long _ = call(MUNMAP, ring.memory().address(), ring.memory().byteSize(), 0, 0, 0);
        ring.event().close();
    }

    @Override
    public void close() {
        rings.values().forEach(ProcessEvents::release);
        rings.clear();
    }

    private static long call(long number, long first, long second, long third, long fourth, long fifth) {
        try {
            return (long) SYSCALL.invokeExact(Libc.captured(), number, first, second, third, fourth, fifth, 0L);
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
    }

    private static int pageBytes() {
        try {
            return (int) PAGE_SIZE.invokeExact();
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
    }
}
