package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/// A process as /proc shows it. It may exit between any two calls.
record ProcessEntry(int pid) {
    static ProcessEntry self() throws IOException {
        return new ProcessEntry(Integer.parseInt(Files.readSymbolicLink(Path.of("/proc/self")).toString()));
    }

    static List<ProcessEntry> all() throws IOException {
        return list(Path.of("/proc")).stream().map(entry -> entry.getFileName().toString())
                .filter(name -> Character.isDigit(name.charAt(0)))
                .map(name -> new ProcessEntry(Integer.parseInt(name))).toList();
    }

    /// One process for each view of the mounts (a namespace and a root directory) other than the caller's.
    static List<ProcessEntry> withOtherMounts() throws IOException {
        return withOtherMounts(all());
    }

    static List<ProcessEntry> withOtherMounts(List<ProcessEntry> among) throws IOException {
        var seen = new HashSet<>(List.of(self().view()));
        var found = new ArrayList<ProcessEntry>();
        for (var process : among) {
            if (seen.add(process.view())) {
                found.add(process);
            }
        }
        return found;
    }

    String view() {
        // mountinfo is readable even where these links are not.
        return link("ns/mnt").orElse(Integer.toString(pid)) + link("root").orElse("");
    }

    /// The entries of a directory in /proc or /sys; none if it has vanished.
    static List<Path> list(Path directory) throws IOException {
        var entries = new ArrayList<Path>();
        try (var stream = Files.newDirectoryStream(directory)) {
            stream.forEach(entries::add);
        } catch (NoSuchFileException _) {
            return List.of();
        } catch (DirectoryIteratorException e) {
            if (Files.exists(directory)) {
                throw e.getCause();
            }
        }
        return entries;
    }

    Path directory() {
        return Path.of("/proc", Integer.toString(pid));
    }

    /// Empty if the process has exited or may not be inspected.
    Optional<String> link(String name) {
        try {
            return Optional.of(Files.readSymbolicLink(directory().resolve(name)).toString());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /// No mounts if the process has exited.
    MountTable mounts() throws IOException {
        return mounts(_ -> true);
    }

    MountTable mounts(MountTable.Filter filter) throws IOException {
        try {
            return MountTable.of(directory(), filter);
        } catch (IOException e) {
            if (e instanceof AccessDeniedException || link("ns/mnt").isPresent()) {
                throw e;
            }
            return new MountTable(List.of());
        }
    }

    /// A value from a file of `key: value` lines; empty if that file has vanished.
    Optional<String> field(String file, String key) {
        try {
            return new String(Files.readAllBytes(directory().resolve(file)), UTF_8).lines()
                    .filter(line -> line.startsWith(key + ":")).findFirst()
                    .map(line -> line.substring(key.length() + 1).strip());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    Optional<ProcessEntry> parent() {
        return field("status", "PPid").map(Integer::parseInt).filter(parent -> parent > 0).map(ProcessEntry::new);
    }

    /// "812 (rsync)"
    String describe() {
        return pid + field("status", "Name").map(name -> " (" + name + ")").orElse("");
    }
}
