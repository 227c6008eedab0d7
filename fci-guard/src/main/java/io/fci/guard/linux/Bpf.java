package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/// The `bpf` system call, and the encoding of its programs.
final class Bpf {
    private static final long NUMBER = System.getProperty("os.arch").equals("aarch64") ? 280 : 321;
    private static final MethodHandle SYSCALL = Libc.variadic("syscall", 1,
            FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG));

    private Bpf() {}

    /// @param offset of a jump counts from the next instruction
    static long instruction(int operation, int target, int source, int offset, int constant) {
        return operation | (target << 8) | (source << 12) | ((offset & 0xFFFFL) << 16) | ((long) constant << 32);
    }

    /// Runs a command that creates an object.
    static Descriptor create(long command, MemorySegment attributes) throws SystemCallException {
        return new Descriptor(call(command, attributes));
    }

    static int call(long command, MemorySegment attributes) throws SystemCallException {
        long result;
        try {
            result = (long) SYSCALL.invokeExact(Libc.captured(), NUMBER, command, attributes, attributes.byteSize());
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
        if (result < 0) {
            throw Libc.failed("bpf command " + command);
        }
        return (int) result;
    }
}
