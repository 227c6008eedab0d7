package io.fci.time;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;

/// `CLOCK_MONOTONIC_RAW`, which runs at the rate that guards measure leases with. Unlike [Clock#monotonicNanos], it is
/// not slewed by a time service.
public final class RawClock {
    private static final int MONOTONIC_RAW = 4;
    private static final MethodHandle CLOCK_GETTIME = link();

    private RawClock() {}

    @SuppressWarnings("restricted")
    private static MethodHandle link() {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow("clock_gettime"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
    }

    public static long nanos() {
        int status;
        long nanos;
        try (var arena = Arena.ofConfined()) {
            var time = arena.allocate(JAVA_LONG, 2);
            status = (int) CLOCK_GETTIME.invokeExact(MONOTONIC_RAW, time);
            nanos = time.getAtIndex(JAVA_LONG, 0) * 1_000_000_000L + time.getAtIndex(JAVA_LONG, 1);
        } catch (Throwable e) {
            throw new IllegalStateException("cannot call clock_gettime", e);
        }
        if (status != 0) {
            throw new IllegalStateException("this kernel has no CLOCK_MONOTONIC_RAW");
        }
        return nanos;
    }
}
