package io.fci.acceptance.servers;

import io.fci.acceptance.DebianMachines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// One sample of what the kernel knows about a machine. It is read from the host, so it needs no working program on
/// the machine, and it covers every cgroup and mount namespace.
public final class KernelView {
    private final DebianMachines machines;
    private final String node;
    private final boolean withFrozen;
    private final Map<Path, String> commandLines;

    /// @param withFrozen whether the processes of a suspended group count
    KernelView(DebianMachines machines, String node, boolean withFrozen) {
        this.withFrozen = withFrozen;
        this.machines = machines;
        this.node = node;
        commandLines = machines.root(node).stream().flatMap(root -> entries(root.resolve("proc")))
                .filter(entry -> Character.isDigit(entry.getFileName().toString().charAt(0)))
                .collect(Collectors.toMap(process -> process,
                        process -> read(process.resolve("cmdline")).replace('\0', ' ')));
    }

    String node() {
        return node;
    }

    /// Whether a process has a command line that begins with these words.
    boolean runs(String words) {
        var prefix = words + " ";
        return commandLines.entrySet().stream()
                .anyMatch(each -> each.getValue().startsWith(prefix) && (withFrozen || mayRun(each.getKey())));
    }

    /// The kernel names the cgroup as the host sees it, and the machine's own mount begins at the machine's cgroup.
    private boolean mayRun(Path process) {
        var machine = "/fci-debian-" + node + "/";
        var cgroup = read(process.resolve("cgroup")).lines().filter(line -> line.startsWith("0::")).findFirst();
        if (cgroup.isEmpty() || !cgroup.get().contains(machine)) {
            return cgroup.isPresent();
        }
        var path = cgroup.get().substring(cgroup.get().indexOf(machine) + machine.length());
        var events = read(process.getParent().resolveSibling("sys/fs/cgroup").resolve(path).resolve("cgroup.events"));
        return events.contains("populated 1") && events.contains("frozen 0");
    }

    /// Whether a file system is open on the disk, even after a lazy unmount.
    boolean mounts(String disk) {
        var device = machines.device(node, disk);
        return Stream.concat(Stream.of(Path.of("/sys/fs/ext4"), Path.of("/sys/fs/xfs")),
                entries(Path.of("/sys/fs/btrfs")).map(fileSystem -> fileSystem.resolve("devices")))
                .anyMatch(directory -> Files.exists(directory.resolve(device)));
    }

    /// Whether the IPv4 address is the destination of a route. Each local address has such a route. A machine that
    /// hangs as a whole keeps its addresses behind the closed gate, and counts like a frozen process.
    boolean routes(String address) {
        return machines.root(node)
                .filter(root -> read(root.resolve("proc/1/net/fib_trie")).contains("-- " + address + "\n"))
                .filter(root -> withFrozen || !read(root.resolve("sys/fs/cgroup/cgroup.freeze")).startsWith("1"))
                .isPresent();
    }

    private static Stream<Path> entries(Path directory) {
        var names = directory.toFile().list();
        return names == null ? Stream.empty() : Stream.of(names).map(directory::resolve);
    }

    /// Empty if the process has exited meanwhile.
    private static String read(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw new UncheckedIOException(e);
            }
            return "";
        }
    }
}
