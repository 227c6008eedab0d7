package io.fci.server;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Every socket of this process, for one that must fall silent although it may not be able to end: a thread that waits in the kernel for
/// a disk keeps all its process's files open, also after a kill, and whoever is connected would wait for it.
final class OpenSockets {
    private static final Path FILES = Path.of("/proc/self/fd");
    private static final int BOTH_WAYS = 2;
    /// Input from nowhere: what its daemon was started with.
    private static final int NOTHING = 0;

    private OpenSockets() {}

    /// Wakes whoever waits at one, says goodbye to the other end, and frees its port. Nothing of this process can talk afterwards.
    @SuppressWarnings("restricted")
    static void end() throws IOException {
        var shutdown = call("shutdown");
        var replace = call("dup2");
        for (int number : numbers()) {
            try {
                int _ = (int) shutdown.invokeExact(number, BOTH_WAYS);
                int _ = (int) replace.invokeExact(NOTHING, number);
            } catch (Throwable e) {
                throw new AssertionError("a call into the C library threw", e);
            }
        }
    }

    private static List<Integer> numbers() throws IOException {
        try (var files = Files.list(FILES)) {
            return files.filter(OpenSockets::isSocket).map(file -> Integer.valueOf(file.getFileName().toString()))
                    .toList();
        }
    }

    private static boolean isSocket(Path file) {
        try {
            return Files.readSymbolicLink(file).toString().startsWith("socket:");
        } catch (IOException e) {
            // Closed meanwhile.
            return false;
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle call(String name) {
        var linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
    }
}
