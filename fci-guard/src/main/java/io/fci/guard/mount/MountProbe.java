package io.fci.guard.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Finds out whether the storage of a resource is mounted on this node, under any name and in any mount namespace.
/// It never opens the device exclusively: that could make a concurrent mount fail.
public final class MountProbe {
    /// The kernel gives its initial pid namespace a fixed inode number.
    private static final String INITIAL_PID_NAMESPACE = "pid:[4026531836]";

    /// Lists at least one process for each [#view] on this node.
    public interface Viewers {
        List<Integer> pids() throws IOException;
    }

    private MountProbe() {}

    /// Equal for processes that see the same mounts.
    public static String view(int pid) {
        return new ProcessEntry(pid).view();
    }

    /// Touches no mounted file system.
    public static Set<String> mountPoints() throws IOException {
        var points = new HashSet<String>();
        // Keeps no mount, because the table of a container host has megabytes.
        ProcessEntry.self().mounts(mount -> {
            points.add(mount.point());
            return false;
        });
        return points;
    }

    /// May block on a path that lies on dead storage, so the caller bounds the time.
    ///
    /// @return text that follows the node's name: "has /dev/vg/orders mounted at /mnt"
    /// @throws IOException if the answer is unknown
    public static Optional<String> activeMount(String device, String directory, String type, String options,
            Viewers viewers) throws IOException {
        try {
            return activeMount(new MountSpec(device, directory, type, new MountOptions(options)),
                    ProcessEntry.self().link("ns/pid").filter(INITIAL_PID_NAMESPACE::equals).isPresent(), viewers);
        } catch (InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// Two resources use the same storage if they have an identity in common. May block like [#activeMount].
    public static List<String> identities(String device, String directory, String type, String options)
            throws IOException {
        try {
            var spec = new MountSpec(device, directory, type, new MountOptions(options));
            var share = type.equals("auto") ? NetworkShare.parse(device) : Optional.<NetworkShare>empty();
            var source = share.isPresent() ? new MountSource.Network(share.get()) : MountSource.of(spec);
            var name = switch (source) {
                // Hard links and bind mounts give one inode several real paths.
                case MountSource.Image image -> Stream.of(image.path(), Files.getAttribute(image.path(), "fileKey"))
                        .map(file -> file + "@" + ImageOffset.of(spec.options()));
                case MountSource.Network network -> network.share().identities().stream();
                case MountSource.Named _ when type.equals("zfs") -> Stream.of(device);
                case MountSource.Missing _ -> Stream.of(device);
                case MountSource.Block _,MountSource.Bind _,MountSource.Named _ -> Stream.<String>empty();
            };
            return Stream.concat(name, source.devices().stream().map(DeviceNumber::toString)).toList();
        } catch (InvalidPathException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /// @param ownKernel false in a container, where sysfs also shows the mounts of other nodes, such as the owner
    static Optional<String> activeMount(MountSpec spec, boolean ownKernel, Viewers viewers) throws IOException {
        var source = MountSource.of(spec);
        var place = find(spec, source, viewers);
        if (place.isEmpty() && ownKernel && BlockDevices.knownMounted(source.devices())) {
            return Optional.of("has the file system of " + spec.device()
                    + " in use (a lazy unmount with open files, or an overlay?)");
        }
        return place.map(at -> "has " + spec.device() + " mounted at " + at);
    }

    /// Where the storage is mounted.
    static Optional<String> find(MountSpec spec) throws IOException {
        return find(spec, MountSource.of(spec), MountProbe::allPids);
    }

    static List<Integer> allPids() throws IOException {
        return ProcessEntry.all().stream().map(ProcessEntry::pid).toList();
    }

    private static Optional<String> find(MountSpec spec, MountSource source, Viewers viewers) throws IOException {
        var self = ProcessEntry.self();
        // Only a name or a bound directory needs the mount point to be recognised.
        String directory = source instanceof MountSource.Block || source instanceof MountSource.Network
                ? spec.directory()
                : MountTable.currentCanonical(spec.directory());
        var here = find(source, self, directory);
        if (here.isPresent() || source instanceof MountSource.Bind || source instanceof MountSource.Named) {
            return here;
        }
        for (var process : ProcessEntry.withOtherMounts(viewers.pids().stream().map(ProcessEntry::new).toList())) {
            var there = find(source, process, directory);
            if (there.isPresent()) {
                return Optional.of(there.get() + " in the mount namespace of process " + process.describe());
            }
        }
        if (source instanceof MountSource.Missing && !self
                .mounts(mount -> mount.point().equals(directory) && mount.type().equals(spec.type())).mounts()
                .isEmpty()) {
            throw new IOException(spec.device() + " is missing, so the mount at " + directory
                    + " cannot be identified");
        }
        return Optional.empty();
    }

    private static Optional<String> find(MountSource source, ProcessEntry process, String directory)
            throws IOException {
        return process.mounts(mount -> source.shownBy(mount, directory)).mounts().stream().findFirst()
                .map(Mount::point);
    }
}
