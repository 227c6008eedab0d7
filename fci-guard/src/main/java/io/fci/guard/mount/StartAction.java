package io.fci.guard.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/// Checks and mounts a file system. The record is written first, so a stop can clean up after a kill at any point.
///
/// @param shareable the storage is read-only or declared safe without fencing
record StartAction(MountSpec spec, RecordStore store, boolean repair, boolean shareable) {
    /// udev rules and volume managers claim a device for a moment after it appears.
    private static final Duration MAX_BUSY = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int FSCK_CORRECTED = 1 | 2;
    private static final int FSCK_UNCORRECTED = 4;

    void run() throws IOException {
        if (spec.options().has("remount") || spec.options().has("move")) {
            throw new IOException("the options remount and move would change a mount of the node; remove them");
        }
        var source = MountSource.of(spec);
        if (source instanceof MountSource.Missing
                && (spec.device().startsWith("/dev/") || !spec.device().startsWith("/"))) {
            throw new IOException("this node has no device " + spec.device());
        }
        var before = MountTable.current();
        String directory = before.canonical(spec.directory());
        var disk = source instanceof MountSource.Block block
                ? Optional.of(Disk.of(block.path(), block.number()))
                : Optional.<Disk>empty();
        var file = source instanceof MountSource.Image image ? Optional.of(image.path()) : disk.map(Disk::path);
        boolean exclusive = file.isEmpty() || claim(source, disk, before);
        requireVacant(directory, before);
        var pending = new MountRecord(store.group(), directory, spec.bind(), disk, exclusive, Optional.empty());
        store.write(pending);
        try {
            checkAndMount(source, file, disk, directory);
        } catch (IOException e) {
            if (MountTable.current().at(directory).equals(before.at(directory))) {
                // Whatever is mounted there later is not the resource's.
                store.remove();
            }
            throw e;
        }
        var after = MountTable.current();
        var made = after.top(directory).orElseThrow(() -> new IOException("mount succeeded, but nothing is mounted at "
                + directory));
        store.write(pending.mounted(made, after, file.isPresent()
                ? exclusive
                : !spec.bind() && before.mounts().stream().noneMatch(made::covers)));
    }

    private void checkAndMount(MountSource source, Optional<Path> file, Optional<Disk> disk, String directory)
            throws IOException {
        if (disk.isPresent()) {
            dropCache(disk.get().path());
        }
        if (file.isPresent() && !spec.options().readOnly()) {
            for (var journal : ExternalJournal.devices(file.get())) {
                dropCache(journal);
            }
        }
        if (file.isPresent() && repair && !spec.options().readOnly()) {
            try (var _ = new ProgressReporter(backingDevice(source))) {
                check(file.get());
            }
        }
        try (var _ = new ProgressReporter(backingDevice(source))) {
            mount(file, disk, directory);
        }
    }

    /// While any program has the device open, the kernel keeps the blocks that this node read as a standby. fsck would
    /// replay the journal from those outdated blocks, and lose what the previous owner has written since.
    private void dropCache(Path device) throws IOException {
        var result = Tool.run("blockdev", List.of("--flushbufs", device.toString()));
        if (result.status() != 0) {
            throw new IOException("cannot drop the cached blocks of " + device + ": " + result.output());
        }
    }

    private static Optional<DeviceNumber> backingDevice(MountSource source) throws IOException {
        if (source instanceof MountSource.Image image) {
            return Optional.of(DeviceNumber.of((long) Files.getAttribute(image.path(), "unix:dev")));
        }
        return source instanceof MountSource.Block block ? Optional.of(block.number()) : Optional.empty();
    }

    /// Refuses storage that is in use, except for another subvolume of a btrfs.
    ///
    /// @return whether only this group uses it
    private boolean claim(MountSource source, Optional<Disk> disk, MountTable table) throws IOException {
        var sibling = sibling(source, store, table);
        if (sibling.isPresent()) {
            return sibling.get().exclusive();
        }
        // Linking the first native call would add to every failover. Unless it can join a file system that is
        // mounted already, mount opens the device exclusively itself.
        if (source instanceof MountSource.Block block && unusedAccordingToSysfs(block)) {
            return true;
        }
        long deadline = System.nanoTime() + MAX_BUSY.toNanos();
        while (true) {
            boolean free = disk.isPresent()
                    ? disk.get().free()
                    : spec.options().readOnly() || !BlockDevices.knownMounted(source.devices());
            var place = MountProbe.find(spec);
            if (place.isPresent() && !(shareable && spec.type().equals("btrfs"))) {
                throw new IOException(spec.device() + " is mounted at " + place.get() + " of this node already");
            }
            if (free || place.isPresent()) {
                return place.isEmpty();
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(spec.device() + " is in use on this node: by a lazily unmounted file system, a"
                        + " device stacked on it, or a program");
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private boolean unusedAccordingToSysfs(MountSource.Block block) throws IOException {
        for (var device : block.related()) {
            if (!BlockDevices.knownUnmounted(device, spec.type())) {
                return false;
            }
        }
        return ProcessEntry.list(block.number().sysfs().resolve("holders")).isEmpty();
    }

    /// Another resource of the group that has the same btrfs mounted.
    static Optional<MountRecord> sibling(MountSource source, RecordStore store, MountTable table) throws IOException {
        for (var other : store.others()) {
            var mount = other.group().equals(store.group()) && !other.bind()
                    ? other.original(table).filter(made -> made.type().equals("btrfs"))
                    : Optional.<Mount>empty();
            if (mount.isPresent() && source.shownBy(mount.get(), other.directory())) {
                return Optional.of(other);
            }
        }
        return Optional.empty();
    }

    private void requireVacant(String directory, MountTable table) throws IOException {
        if (SystemDirectories.contains(directory)) {
            throw new IOException(spec.directory() + " is the system directory " + directory
                    + "; mount below it, or somewhere else");
        }
        var top = table.top(directory);
        if (top.isPresent()) {
            throw new IOException("something else is mounted at " + directory + ": " + top.get().source());
        }
        for (var mount : table.mounts()) {
            if (Mount.within(mount.point(), directory) && table.visible(mount)) {
                throw new IOException("it would hide the mount at " + mount.point()
                        + "; unmount that, or make its resource depend on this one");
            }
        }
    }

    private void check(Path file) throws IOException {
        var result = Tool.run("fsck", List.of("-T", "-t", spec.type(), file.toString(), "--", "-p"));
        if ((result.status() & ~FSCK_CORRECTED) == 0) {
            System.out.println(result.output());
            return;
        }
        System.err.println(result.output());
        if (!spec.type().equals("auto") && Tool.find("fsck." + spec.type()).isEmpty()) {
            throw new IOException("fsck." + spec.type() + " is not installed; install it, or set fsck: FSCK_SKIP");
        }
        throw new IOException(((result.status() & ~FSCK_CORRECTED) == FSCK_UNCORRECTED
                ? spec.device() + " has errors that need a manual fsck, or this node's path to it has failed: "
                : "fsck could not check " + spec.device() + " (exit code " + result.status() + "): ")
                + result.output());
    }

    private void mount(Optional<Path> file, Optional<Disk> disk, String directory) throws IOException {
        // fsck may have taken hours.
        requireVacant(directory, MountTable.current());
        if (!Files.exists(Path.of(directory))) {
            Files.createDirectories(Path.of(directory));
        }
        var options = file.isPresent() && spec.options().readOnly() ? withoutReplay(file.get()) : spec.options();
        var arguments = new ArrayList<>(List.of("-t", spec.type()));
        if (!options.text().isEmpty()) {
            arguments.addAll(List.of("-o", options.text()));
        }
        arguments.addAll(List.of("--", file.map(Path::toString).orElse(spec.device()), directory));
        // mount attaches an image to a read-only loop device by itself.
        var result = disk.isPresent() && options.readOnly() && options.has("noload")
                ? new WriteProtection(store, disk.get()).mount(arguments)
                : Tool.run("mount", arguments);
        if (result.status() != 0) {
            throw new IOException(result.output().isEmpty() ? "mount exited with " + result.status() : result.output());
        }
    }

    /// Even a read-only mount replays the journal, and so would write under another node's mount.
    private MountOptions withoutReplay(Path file) throws IOException {
        String type = spec.type().equals("auto")
                ? Tool.run("blkid", List.of("-p", "-o", "value", "-s", "TYPE", file.toString())).output()
                : spec.type();
        return switch (type) {
            case "ext3", "ext4" -> spec.options().with("noload");
            case "xfs", "f2fs", "nilfs2" -> spec.options().with("norecovery");
            case "btrfs" -> spec.options().with("rescue=nologreplay");
            default -> spec.options();
        };
    }
}
