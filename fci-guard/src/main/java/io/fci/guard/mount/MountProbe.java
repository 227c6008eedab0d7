package io.fci.guard.mount;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.util.Optional;

/// Finds out whether the storage of a resource is mounted on this node, under any name and in any mount namespace.
/// It never opens the device exclusively: that could make a concurrent mount fail.
public final class MountProbe {
    private MountProbe() {}

    /// May block on a path that lies on dead storage, so the caller bounds the time.
    ///
    /// @return text that follows the node's name: "has /dev/vg/orders mounted at /mnt"
    /// @throws IOException if the answer is unknown
    public static Optional<String> activeMount(String device, String directory, String type, String options)
            throws IOException {
        try {
            return find(new MountSpec(device, directory, type, new MountOptions(options)))
                    .map(place -> "has " + device + " mounted at " + place);
        } catch (InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Where the storage is mounted.
    static Optional<String> find(MountSpec spec) throws IOException {
        var source = Source.of(spec);
        var table = MountTable.current();
        String directory = table.canonical(spec.directory());
        var here = find(source, table, directory);
        if (here.isPresent() || source instanceof Source.Bind || source instanceof Source.Named) {
            return here;
        }
        for (var process : ProcessEntry.withOtherMounts()) {
            var there = find(source, process.mounts(), directory);
            if (there.isPresent()) {
                return Optional.of(there.get() + " in the mount namespace of process " + process.describe());
            }
        }
        if (source instanceof Source.Missing
                && table.at(directory).stream().anyMatch(mount -> mount.type().equals(spec.type()))) {
            throw new IOException(spec.device() + " is missing, so the mount at " + directory
                    + " cannot be identified");
        }
        return Optional.empty();
    }

    private static Optional<String> find(Source source, MountTable table, String directory) throws IOException {
        for (var mount : table.mounts()) {
            if (source.shownBy(mount, directory)) {
                return Optional.of(mount.point());
            }
        }
        return Optional.empty();
    }
}
