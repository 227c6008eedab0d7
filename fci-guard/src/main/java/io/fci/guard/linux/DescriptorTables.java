package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;

/// Compares the descriptor tables of threads with `kcmp`.
public final class DescriptorTables {
    private static final long KCMP = System.getProperty("os.arch").equals("aarch64") ? 272 : 312;
    private static final long KCMP_FILES = 2;
    private static final MethodHandle SYSCALL = Libc.variadic("syscall", 1,
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG));

    private DescriptorTables() {}

    /// False also if the kernel does not tell.
    public static boolean isShared(int thread, int other) {
        try {
            return (long) SYSCALL.invokeExact(Libc.captured(), KCMP, (long) thread, (long) other, KCMP_FILES, 0L) == 0;
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
    }
}
