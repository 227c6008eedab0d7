package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// Reads the CPU time of any process, with one system call and no descriptor. Not thread-safe.
///
/// The kernel adds the time of a thread that is running on another CPU at that CPU's next tick or context switch.
public final class ProcessClock {
    private static final int CPUCLOCK_SCHED = 2;
    private static final MethodHandle CLOCK_GETTIME = Libc.plain("clock_gettime",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS), Linker.Option.critical(false));

    private final MemorySegment time = Arena.ofAuto().allocate(16, 8);

    /// @return 0 if the process has not run yet, does not exist, or the kernel does not tell
    public long nanos(int pid) {
        try {
            // The encoding of clock_getcpuclockid(3), which would cost a second system call.
            if ((int) CLOCK_GETTIME.invokeExact(~pid << 3 | CPUCLOCK_SCHED, time) != 0) {
                return 0;
            }
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
        return time.get(JAVA_LONG, 0) * 1_000_000_000L + time.get(JAVA_LONG, 8);
    }
}
