package io.fci.copy.driver;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// The server of a copy. It prints to the copy's output.
public final class ServerProcess {
    private static final int SIGNAL_BASE = 128;
    private static final long POLL_MILLIS = 5;

    private final String name;
    private final Process process;

    /// @param name for people
    /// @param wake is run when it has exited
    public ServerProcess(String name, List<String> command, Map<String, String> environment, Runnable wake)
            throws CopyFailure {
        this.name = name;
        try {
            var builder = new ProcessBuilder(command).inheritIO();
            builder.environment().putAll(environment);
            process = builder.start();
        } catch (IOException e) {
            throw new CopyFailure(name + " cannot be started: " + e.getMessage());
        }
        var _ = process.toHandle().onExit().thenRun(wake);
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.toHandle().isAlive();
    }

    public void requireAlive() throws CopyFailure, InterruptedException {
        if (!isAlive()) {
            int status = process.waitFor();
            throw new CopyFailure(name + (status > SIGNAL_BASE
                    ? " was killed by signal " + (status - SIGNAL_BASE)
                    : " exited with status " + status));
        }
    }

    /// @return the exit status
    public int awaitExit() throws InterruptedException {
        return process.waitFor();
    }

    /// @return whether it has exited
    public boolean awaitExit(long millis) throws InterruptedException {
        return process.waitFor(millis, TimeUnit.MILLISECONDS);
    }

    /// Returns when the process and its descendants have exited. The daemon kills a copy that this keeps silent.
    public static void kill(ProcessHandle process) throws InterruptedException {
        if (!process.isAlive()) {
            return;
        }
        var all = ChildProcesses.withDescendants(process);
        all.forEach(ProcessHandle::destroyForcibly);
        while (all.stream().anyMatch(each -> each.isAlive() && each.info().command().isPresent())) {
            Thread.sleep(POLL_MILLIS);
        }
    }
}
