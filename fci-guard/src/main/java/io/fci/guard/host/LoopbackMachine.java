package io.fci.guard.host;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A machine as an ordinary user may use it, to show a cluster on one machine.
public record LoopbackMachine(Processes processes, Processes daemon, Processes undoing, Addresses addresses)
        implements
            Machine {
    public static LoopbackMachine in(Path run) throws IOException {
        return new LoopbackMachine(new SessionProcesses(run.resolve("groups")),
                new SessionProcesses(run.resolve("daemon")), new SessionProcesses(run.resolve("undoing")),
                new LoopbackAddresses());
    }

    @Override
    public Tunnels tunnels() {
        return new NoTunnels();
    }

    @Override
    public Gate gate() {
        return new NoGate();
    }

    @Override
    public List<String> concerns() {
        return List.of("loopback (demo): no address is moved, processes are killed by process group");
    }
}
