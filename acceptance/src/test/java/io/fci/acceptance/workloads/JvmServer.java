package io.fci.acceptance.workloads;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.locks.LockSupport;

/// `group_server.py` as a JVM whose workers are threads. Arguments: the diary, the address, the port and the number of
/// threads. It is installed as a single class file, so it must have no nested classes.
final class JvmServer {
    private static final int CLOCK_BOOTTIME = 7;
    private static final Duration BEAT = Duration.ofMillis(10);
    private static final Duration WORK_INTERVAL = Duration.ofMillis(100);
    private static final int WORK_BYTES = 4_096;

    private JvmServer() {}

    public static void main(String[] arguments) throws Throwable {
        var group = System.getenv("FCI_GROUP");
        var owner = System.getenv("FCI_NODE") + " " + System.getenv("FCI_EPOCH");
        var listener = new ServerSocket(Integer.parseInt(arguments[2]), 1_024, InetAddress.getByName(arguments[1]));
        var results = new AtomicReferenceArray<byte[]>(Integer.parseInt(arguments[3]));
        for (int i = 0; i < results.length(); i++) {
            int worker = i;
            Thread.ofPlatform().daemon().start(() -> work(results, worker));
        }
        var server = Thread.ofPlatform().daemon()
                .unstarted(() -> serve(listener, (owner + " " + group + "\n").getBytes(UTF_8)));
        keepDiary(arguments[0], " beat " + group + " " + owner + " " + ProcessHandle.current().pid() + "\n", server);
    }

    private static void work(AtomicReferenceArray<byte[]> results, int worker) {
        while (true) {
            results.set(worker, new byte[WORK_BYTES]);
            LockSupport.parkNanos(WORK_INTERVAL.toNanos());
        }
    }

    private static void serve(ServerSocket listener, byte[] answer) {
        while (true) {
            try (var connection = listener.accept()) {
                connection.getOutputStream().write(answer);
            } catch (IOException clientHasGivenUp) {
                // Nothing is logged, because output blocks while FCI's disk stalls.
                continue;
            }
        }
    }

    /// The other witnesses use the boot clock, for which Java has no method.
    ///
    /// @param server starts after the first entry, so that the diary covers every answer
    @SuppressWarnings("restricted")
    private static void keepDiary(String path, String beat, Thread server) throws Throwable {
        var linker = Linker.nativeLinker();
        var clockGettime = linker.downcallHandle(linker.defaultLookup().findOrThrow("clock_gettime"),
                FunctionDescriptor.ofVoid(JAVA_INT, ADDRESS));
        try (var arena = Arena.ofConfined(); var diary = new FileOutputStream(path, true)) {
            var time = arena.allocate(JAVA_LONG, 2);
            while (true) {
                clockGettime.invokeExact(CLOCK_BOOTTIME, time);
                long nanos = time.getAtIndex(JAVA_LONG, 0) * 1_000_000_000 + time.getAtIndex(JAVA_LONG, 1);
                diary.write((nanos + beat).getBytes(UTF_8));
                if (server.getState() == Thread.State.NEW) {
                    server.start();
                }
                LockSupport.parkNanos(BEAT.toNanos());
            }
        }
    }
}
