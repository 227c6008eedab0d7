package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.fci.guard.linux.StorageCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the processes that keep mounts busy. It compares mount ids: a path means something else in each namespace,
/// and a bind mount shares its device with unrelated files.
///
/// @param targets ids of the mounts to be removed
/// @param attached ids of all mounts in all namespaces
/// @param wholeDisk every detached mount of the record's device counts, not only the original one
record MountUsers(Set<Integer> targets, Set<Integer> attached, MountRecord record, boolean wholeDisk) {
    /// @param handle obtained before the inspection, so that a signal cannot hit a later process with the same pid
    record User(ProcessHandle handle, String description) {}

    /// Looks up no path on the mounts, so a dead server cannot block it.
    List<User> withOpenFiles() throws IOException {
        return find(process -> references(process).stream().anyMatch(this::holds));
    }

    List<User> find() throws IOException {
        var users = withOpenFiles();
        if (!users.isEmpty() || targets.isEmpty()) {
            return users;
        }
        // Only as a last resort: the path of a socket may have led elsewhere when it was bound.
        var sockets = new BoundSockets(record.directory());
        return find(process -> sockets.of(process).stream().anyMatch(this::isOnTarget));
    }

    private boolean isOnTarget(Path socket) {
        try {
            return targets.contains(StorageCalls.mountId(socket));
        } catch (IOException _) {
            // Removed meanwhile.
            return false;
        }
    }

    private List<User> find(Predicate<ProcessEntry> isUser) throws IOException {
        var users = new ArrayList<User>();
        for (var process : ProcessEntry.all()) {
            var handle = ProcessHandle.of(process.pid());
            if (handle.isPresent() && isUser.test(process)) {
                users.add(new User(handle.get(), process.describe()
                        + process.parent().map(parent -> ", child of " + parent.describe()).orElse("")));
            }
        }
        return users;
    }

    private static List<Path> references(ProcessEntry process) {
        var directory = process.directory();
        var links = new ArrayList<>(List.of(directory.resolve("cwd"), directory.resolve("root"),
                directory.resolve("exe")));
        try (var maps = Files.newBufferedReader(directory.resolve("maps"), ISO_8859_1)) {
            links.addAll(ProcessEntry.list(directory.resolve("fd")));
            var files = new HashSet<String>();
            for (String line = maps.readLine(); line != null; line = maps.readLine()) {
                // Address range, permissions, offset, and then the file.
                String[] fields = line.split(" ", 4);
                if (fields.length == 4 && fields[3].contains("/") && files.add(fields[3])) {
                    String[] range = fields[0].split("-", 2);
                    links.add(directory.resolve("map_files/" + unpadded(range[0]) + "-" + unpadded(range[1])));
                }
            }
            return links;
        } catch (IOException _) {
            // It has exited or may not be inspected. If it does hold a mount, the unmount fails.
            return links;
        }
    }

    private static String unpadded(String hex) {
        return Long.toHexString(Long.parseUnsignedLong(hex, 16));
    }

    private boolean holds(Path link) {
        try {
            if (!Files.readSymbolicLink(link).isAbsolute()) {
                return false;
            }
            int id = StorageCalls.mountId(link);
            return targets.contains(id) || (!attached.contains(id) && holdsDetached(link, id));
        } catch (IOException _) {
            // Closed meanwhile.
            return false;
        }
    }

    /// After `umount -l` a mount is in no table, but its open files can still be written.
    private boolean holdsDetached(Path link, int id) throws IOException {
        if (record.identity().isEmpty()) {
            return false;
        }
        var made = record.identity().get();
        var location = StorageCalls.locate(link);
        boolean sameDevice = made.fileDevice().equals(new DeviceNumber(location.major(), location.minor()));
        return (wholeDisk && sameDevice) || (made.uniqueId().isPresent()
                ? made.uniqueId().equals(location.uniqueMountId())
                : sameDevice && id == made.mount().id());
    }
}
