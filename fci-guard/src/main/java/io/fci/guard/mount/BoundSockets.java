package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds the files to which a process has bound Unix sockets. Such a socket keeps a mount busy, although its
/// descriptor shows no path.
final class BoundSockets {
    private static final int INODE = 6;
    private static final int PATH = 7;

    private final String directory;
    /// By network namespace, then by the text of a descriptor's link.
    private final Map<String, Map<String, String>> tables = new HashMap<>();

    /// @param directory only sockets below it are returned: a lookup of the others could hang on unrelated storage
    BoundSockets(String directory) {
        this.directory = directory;
    }

    /// Empty if the process has exited or may not be inspected. If it does hold a mount, the unmount fails.
    List<Path> of(ProcessEntry process) {
        try {
            String namespace = process.link("ns/net").orElse("");
            if (!tables.containsKey(namespace)) {
                tables.put(namespace, read(process));
            }
            var table = tables.get(namespace);
            return ProcessEntry.list(process.directory().resolve("fd")).stream()
                    .flatMap(descriptor -> process.link("fd/" + descriptor.getFileName()).map(table::get).stream())
                    .map(path -> process.directory().resolve("root" + path)).toList();
        } catch (IOException | InvalidPathException _) {
            return List.of();
        }
    }

    /// The columns are those of proc_pid_net(5).
    private Map<String, String> read(ProcessEntry process) throws IOException {
        var table = new HashMap<String, String>();
        new String(Files.readAllBytes(process.directory().resolve("net/unix")), UTF_8).lines()
                .map(line -> line.split(" +", PATH + 1))
                .filter(fields -> fields.length > PATH && Mount.within(fields[PATH], directory))
                .forEach(fields -> table.put("socket:[" + fields[INODE] + "]", fields[PATH]));
        return table;
    }
}
