package io.fci.copy.testing;

import io.fci.copy.CopyCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs `fci-copy` until its standard input ends, so that not even a killed test leaves a server behind.
public final class CopyMain {
    private CopyMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                System.in.transferTo(OutputStream.nullOutputStream());
                killProcessesIn(Path.of("").toAbsolutePath());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            Runtime.getRuntime().halt(0);
        });
        CopyCommand.main(arguments);
    }

    /// A copy's processes all work in its private directory. That also finds those whose parent has died.
    static void killProcessesIn(Path directory) {
        List<ProcessHandle> left;
        do {
            left = ProcessHandle.allProcesses()
                    .filter(each -> !each.equals(ProcessHandle.current()) && worksIn(each, directory)).toList();
            left.forEach(ProcessHandle::destroyForcibly);
        } while (!left.isEmpty());
    }

    private static boolean worksIn(ProcessHandle process, Path directory) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")).startsWith(directory);
        } catch (IOException e) {
            // It has exited, or belongs to another user.
            return false;
        }
    }
}
