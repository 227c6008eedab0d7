package io.fci.acceptance.bench;

import io.fci.acceptance.Tool;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Connections to the service's address that send nothing, from several processes on the client's machine.
final class WaitingClients implements AutoCloseable {
    /// Per process and server port: within common descriptor limits, and well within the range of client ports.
    private static final int PER_PROCESS = 10_000;
    private static final int FIRST_PORT = 9_000;

    private final List<Tool> processes;

    /// Starts to connect.
    WaitingClients(int count) {
        processes = IntStream.range(0, Math.ceilDiv(count, PER_PROCESS))
                .mapToObj(i -> Tool.start(Testbed.inNetworkOf("client", Tool.python(),
                        Service.PROGRAMS + "waiting_clients.py", Service.ADDRESS, Integer.toString(FIRST_PORT + i),
                        Integer.toString(Math.min(PER_PROCESS, count - i * PER_PROCESS)))))
                .toList();
    }

    /// The command of a server that holds that many connections.
    static String[] server(int count) {
        return Stream.concat(Stream.of("/usr/bin/perl", Service.share("bench-holder.pl")),
                IntStream.range(0, Math.ceilDiv(count, PER_PROCESS)).mapToObj(i -> Integer.toString(FIRST_PORT + i)))
                .toArray(String[]::new);
    }

    void awaitConnected() {
        processes.forEach(Tool::line);
    }

    /// Has the resets counted at this moment of [System#nanoTime]. Until then, the clients use no CPU time.
    void countResetsAt(long nanos) {
        processes.forEach(process -> process.say(Long.toString(nanos)));
    }

    /// Waits for that count.
    int resets() {
        return processes.stream().map(Tool::line).mapToInt(Integer::parseInt).sum();
    }

    /// Returns when the connections are closed.
    void end() {
        processes.forEach(Tool::end);
    }

    @Override
    public void close() {
        processes.forEach(Tool::close);
    }
}
