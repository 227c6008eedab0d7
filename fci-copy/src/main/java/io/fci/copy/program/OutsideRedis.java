package io.fci.copy.program;

import io.fci.copy.driver.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the usual cause of a failed start: a server that somebody has started by hand. Redis itself reports the busy
/// port only in its log file.
final class OutsideRedis {
    private static final Pattern NAME = Pattern.compile("(redis|valkey)-server\\s*");

    private OutsideRedis() {}

    /// Call when the copy's own server has exited.
    static Optional<String> describe(Path directory) {
        return ProcessHandle.allProcesses().map(ProcessHandle::pid).filter(pid -> mayUse(pid, directory)).findFirst()
                .map(pid -> "Redis also runs outside FCI, as process " + pid
                        + "; stop that if it has this copy's port or directory");
    }

    private static boolean mayUse(long pid, Path directory) {
        var process = Path.of("/proc", Long.toString(pid));
        try {
            if (!NAME.matcher(DurableFile.read(process.resolve("comm"))).matches()) {
                return false;
            }
            // The directory of another user's process, or of a unit with PrivateUsers=, cannot be read.
            return Files.exists(process.resolve("cwd"))
                    ? Files.isSameFile(process.resolve("cwd"), directory)
                    : !DurableFile.read(process.resolve("cmdline")).isEmpty()
                            && !DurableFile.read(process.resolve("cgroup")).contains("/fci");
        } catch (IOException exited) {
            return false;
        }
    }
}
