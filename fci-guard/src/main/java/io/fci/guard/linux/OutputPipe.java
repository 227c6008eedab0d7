package io.fci.guard.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;

/// A pipe for the output of a child process. The caller closes both ends.
///
/// @param reading does not block
/// @param writing blocks while the pipe is full. It is open for reading too, so the pipe has a reader for as long as it
///     has a writer, and the child never gets SIGPIPE.
public record OutputPipe(Descriptor reading, Descriptor writing) {
    private static final int READ_WRITE = 2;
    private static final int NONBLOCKING = 0x800;
    private static final int CLOSE_ON_EXEC = 0x80000;

    private static final MethodHandle PIPE = Libc.call("pipe2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle OPEN = Libc.variadic("open", 2,
            FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private static final MethodHandle READ = Libc.call("read",
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));

    public static OutputPipe open() throws SystemCallException {
        try (var arena = Arena.ofConfined()) {
            var ends = arena.allocate(JAVA_INT, 2);
            if ((int) PIPE.invokeExact(Libc.captured(), ends, NONBLOCKING | CLOSE_ON_EXEC) != 0) {
                throw Libc.failed("pipe2");
            }
            var reading = new Descriptor(ends.getAtIndex(JAVA_INT, 0));
            try (var writeOnly = new Descriptor(ends.getAtIndex(JAVA_INT, 1))) {
                var path = arena.allocateFrom("/proc/self/fd/" + writeOnly.number());
                int writing = (int) OPEN.invokeExact(Libc.captured(), path, READ_WRITE | CLOSE_ON_EXEC);
                if (writing < 0) {
                    var failure = Libc.failed("open of a pipe");
                    reading.close();
                    throw failure;
                }
                return new OutputPipe(reading, new Descriptor(writing));
            }
        } catch (SystemCallException e) {
            throw e;
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
    }

    /// Replaces the contents of a direct buffer with the bytes that are waiting, if any.
    ///
    /// @return false if the pipe is empty and all of its writers have closed it
    public boolean read(ByteBuffer into) throws SystemCallException {
        try {
            var bytes = MemorySegment.ofBuffer(into.clear());
            long count = (long) READ.invokeExact(Libc.captured(), reading.number(), bytes, bytes.byteSize());
            into.limit((int) Math.max(0, count));
            if (count < 0 && Libc.errno() != SystemCallException.EAGAIN) {
                throw Libc.failed("read");
            }
            return count != 0;
        } catch (SystemCallException e) {
            throw e;
        } catch (Throwable e) {
            throw Libc.impossible(e);
        }
    }
}
