package io.fci.guard.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// The storage that the `device` of a resource names on this node right now.
sealed interface MountSource {
    record Block(Path path, DeviceNumber number, Set<DeviceNumber> related) implements MountSource {}

    record Image(Path path, Set<DeviceNumber> loops) implements MountSource {}

    record Network(NetworkShare share) implements MountSource {}

    record Bind(Path path) implements MountSource {}

    /// A name that only the type interprets: tmpfs, overlay, FUSE, a ZFS dataset.
    record Named(String name) implements MountSource {}

    record Missing(String name) implements MountSource {}

    static MountSource of(MountSpec spec) throws IOException {
        String device = spec.device();
        var share = NetworkShare.parse(device, spec.type());
        if (share.isPresent() && !spec.bind()) {
            return new Network(share.get());
        }
        boolean tag = BlockDevices.isTag(device);
        if (!tag && !device.startsWith("/")) {
            return new Named(device);
        }
        var found = tag ? BlockDevices.findTag(device) : Optional.of(Path.of(device));
        if (found.isEmpty() || Files.notExists(found.get())) {
            return new Missing(device);
        }
        var path = found.get().toRealPath();
        if (spec.bind()) {
            return new Bind(path);
        }
        var number = BlockDevices.number(path);
        if (number.isPresent()) {
            return new Block(path, number.get(), BlockDevices.related(Set.of(number.get())));
        }
        return Files.isRegularFile(path) ? image(path, spec.options()) : new Named(device);
    }

    /// One image may hold several file systems, at different offsets.
    private static Image image(Path path, MountOptions options) throws IOException {
        String offset = ImageOffset.of(options);
        // The value of a fraction depends on the version of mount, so every loop device of the image counts.
        boolean uncertain = !offset.matches("[0-9]+") || options.value("offset").orElse("").contains(".");
        var loops = new HashSet<DeviceNumber>();
        for (var loop : BlockDevices.loops(path)) {
            if (uncertain || offset.equals(Long.toString(BlockDevices.loopOffset(loop)))) {
                loops.add(loop);
            }
        }
        return new Image(path, BlockDevices.related(loops));
    }

    /// The block devices through which this storage can be mounted.
    default Set<DeviceNumber> devices() {
        return switch (this) {
            case Block block -> block.related();
            case Image image -> image.loops();
            case Network _,Bind _,Named _,Missing _ -> Set.of();
        };
    }

    /// Whether `mount` shows this storage. A bound directory or a name such as "tmpfs" identifies no storage by itself,
    /// so it counts only at the canonical `directory`.
    default boolean shownBy(Mount mount, String directory) throws IOException {
        return switch (this) {
            case Block block -> BlockDevices.behind(mount).filter(block.related()::contains).isPresent();
            case Image image -> mount.source().equals(image.path().toString())
                    || BlockDevices.behind(mount).filter(image.loops()::contains).isPresent();
            case Network network -> network.share().shownBy(mount);
            case Bind bind -> mount.point().equals(directory) && Files.isSameFile(bind.path(), Path.of(directory));
            case Named named -> mount.source().equals(named.name())
                    && (mount.point().equals(directory) || mount.type().equals("zfs"));
            case Missing missing -> mount.source().equals(missing.name());
        };
    }
}
