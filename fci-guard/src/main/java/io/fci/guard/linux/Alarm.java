package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.function.LongSupplier;

/// Sleeps until a time of the clock that goes on while the machine is suspended or the process is frozen; no wait of Java's does that. For
/// one thread.
public final class Alarm {
    private static final int ABSOLUTE = 1;
    private static final long SECOND = 1_000_000_000L;
    private static final MethodHandle CLOCK_GETTIME = Libc.plain("clock_gettime",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
    private static final MethodHandle CLOCK_NANOSLEEP = Libc.plain("clock_nanosleep",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));

    private final MemorySegment time = Arena.ofAuto().allocate(16, 8);

    /// May return earlier, for a signal.
    ///
    /// @param nanos for how long; asked after the clock was read, so that a pause in between makes the sleep shorter and not longer
    public void sleep(LongSupplier nanos) {
        try {
            int error = (int) CLOCK_GETTIME.invokeExact(KernelClock.BOOTTIME, time);
            if (error == 0) {
                long until = time.get(JAVA_LONG, 0) * SECOND + time.get(JAVA_LONG, 8) + Math.max(0, nanos.getAsLong());
                time.set(JAVA_LONG, 0, until / SECOND);
                time.set(JAVA_LONG, 8, until % SECOND);
                error = (int) CLOCK_NANOSLEEP.invokeExact(KernelClock.BOOTTIME, ABSOLUTE, time, MemorySegment.NULL);
            }
            if (error != 0 && error != SystemCallException.EINTR) {
                throw new IllegalStateException("this kernel cannot sleep by its boot-time clock (" + error + ")");
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
    }
}
