package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/// In place of the guard's own: a time service steers all clocks of this machine but the raw one. They run at 1 + `steered.rate` since
/// the raw one showed `steered.since`.
/// The raw one has lost the nanoseconds that `clock/lost-by-HOST` beside the programs holds, if it exists.
public final class KernelClock {
    private static final int MONOTONIC_RAW = 4;
    private static final double RATE = Double.parseDouble(System.getProperty("steered.rate", "0"));
    private static final long SINCE = Long.getLong("steered.since", 0);
    private static final ByteBuffer LOST = lost();
    private static final Linker LINKER = Linker.nativeLinker();
    private static final MethodHandle CLOCK_GETTIME = LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow("clock_gettime"),
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));

    private KernelClock() {}

    public static long read(int clock) {
        long real = real(clock);
        return clock == MONOTONIC_RAW ? real - LOST.getLong(0) : real + (long) ((real(MONOTONIC_RAW) - SINCE) * RATE);
    }

    private static ByteBuffer lost() {
        try {
            var host = Files.readAllLines(Path.of("/proc/sys/kernel/hostname")).getFirst();
            var path = Path.of(System.getProperty("fci.home"), "clock", "lost-by-" + host);
            if (!Files.exists(path)) {
                return ByteBuffer.allocate(Long.BYTES);
            }
            try (var file = FileChannel.open(path)) {
                return file.map(FileChannel.MapMode.READ_ONLY, 0, Long.BYTES);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static long real(int clock) {
        try (var arena = Arena.ofConfined()) {
            var time = arena.allocate(16, 8);
            if ((int) CLOCK_GETTIME.invokeExact(clock, time) != 0) {
                throw new IllegalStateException("this kernel has no clock " + clock);
            }
            return time.get(JAVA_LONG, 0) * 1_000_000_000L + time.get(JAVA_LONG, 8);
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }
}
