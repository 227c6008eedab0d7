package io.fci.guard.executor.probe;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads a process's files in `/proc`, without touching the storage that they name. The values of a process that has
/// exited are empty; any other failure is an exception.
final class ProcessFiles {
    private static final int MAX_FILE_BYTES = 512 * 1_024;
    private static final String DELETED = " (deleted)";

    private ProcessFiles() {}

    /// The directory with the command line, executable, namespaces and descriptors. A server may call `pthread_exit` in
    /// its main thread, and the kernel then shows those only for the other threads.
    static Path of(int pid) {
        var process = Path.of("/proc/" + pid);
        // Unlike the other links, this one never leads to storage that may hang.
        if (Files.notExists(process.resolve("ns/net"))) {
            var threads = new File(process + "/task").list();
            for (var thread : threads == null ? new String[0] : threads) {
                var directory = process.resolve("task").resolve(thread);
                if (Files.exists(directory.resolve("ns/net"))) {
                    return directory;
                }
            }
        }
        return process;
    }

    /// One character per byte.
    static String read(int pid, String file) throws IOException {
        var process = file.equals("cmdline") || file.equals("environ") ? of(pid).toString() : "/proc/" + pid;
        try (var in = new FileInputStream(process + "/" + file)) {
            return new String(in.readNBytes(file.equals("stat") ? 128 : MAX_FILE_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            if (isAlive(pid)) {
                throw e;
            }
            return "";
        }
    }

    static List<String> arguments(int pid) throws IOException {
        var words = List.of(text(read(pid, "cmdline")).split("\0", -1));
        // The last terminator yields an empty element.
        return words.subList(0, words.size() - 1);
    }

    /// As it was when the program began.
    static Optional<String> variable(int pid, String name) throws IOException {
        return Stream.of(read(pid, "environ").split("\0")).filter(each -> each.startsWith(name + "=")).findFirst()
                .map(each -> text(each.substring(name.length() + 1)));
    }

    static boolean hasEnvironment(int pid, Map<String, String> variables) throws IOException {
        var environment = List.of(read(pid, "environ").split("\0"));
        // An init script needs this variable only under FCI.
        return variables.entrySet().stream().filter(each -> !each.getKey().equals("SYSTEMCTL_SKIP_REDIRECT"))
                .allMatch(each -> environment.contains(bytes(each.getKey() + "=" + each.getValue())));
    }

    static String directory(int pid) throws IOException {
        try {
            return Files.readSymbolicLink(of(pid).resolve("cwd")).toString();
        } catch (FileSystemException e) {
            requireGone(pid, e);
            return "";
        }
    }

    /// Its path even after an upgrade has replaced the file. Empty also for a kernel thread, and if access is denied.
    static String executable(int pid) {
        var path = link(Path.of("/proc/" + pid + "/exe")).or(() -> link(of(pid).resolve("exe"))).orElse("");
        return path.endsWith(DELETED) ? path.substring(0, path.length() - DELETED.length()) : path;
    }

    private static Optional<String> link(Path file) {
        try {
            return Optional.of(Files.readSymbolicLink(file).toString());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// The kernel reports a process that exits during a lookup with ENOENT, EACCES or ESRCH.
    static void requireGone(int pid, FileSystemException failure) throws FileSystemException {
        if (!(failure instanceof NoSuchFileException) && isAlive(pid)) {
            throw failure;
        }
    }

    private static boolean isAlive(int pid) {
        return link(Path.of("/proc/" + pid + "/exe")).isPresent();
    }

    /// The UTF-8 encoding, with one character per byte.
    static String bytes(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static String text(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }
}
