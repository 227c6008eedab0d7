package io.fci.guard.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Finds block devices by name, and the other devices through which the same data can be mounted.
final class BlockDevices {
    private static final int S_IFMT = 0xf000;
    private static final int S_IFBLK = 0x6000;
    private static final int FINDFS_NOT_FOUND = 1;
    private static final Set<String> TAGS = Set.of("UUID", "LABEL", "PARTUUID", "PARTLABEL");
    /// Types that have a block device but show an anonymous number in mountinfo.
    private static final Set<String> ANONYMOUS = Set.of("btrfs", "bcachefs");
    /// Drivers that have a directory in /sys/fs for each device that they use.
    private static final List<String> LISTED_BY_DEVICE = List.of("ext4", "xfs", "f2fs");
    private static final Path BTRFS = Path.of("/sys/fs/btrfs");

    private BlockDevices() {}

    static boolean isTag(String device) {
        return TAGS.contains(device.substring(0, Math.max(0, device.indexOf('='))));
    }

    static Optional<Path> findTag(String tag) throws IOException {
        String[] parts = tag.split("=", 2);
        var link = Path.of("/dev/disk/by-" + parts[0].toLowerCase(Locale.ROOT), parts[1]);
        if (Files.isSymbolicLink(link) && number(link).isPresent()) {
            return Optional.of(link);
        }
        var found = Tool.run("findfs", List.of(tag));
        return switch (found.status()) {
            case 0 -> Optional.of(Path.of(found.output()));
            case FINDFS_NOT_FOUND -> Optional.empty();
            default -> throw new IOException("findfs " + tag + " failed: " + found.output());
        };
    }

    /// Empty if `path` is missing or is no block device.
    static Optional<DeviceNumber> number(Path path) throws IOException {
        try {
            var attributes = Files.readAttributes(path, "unix:mode,rdev");
            return ((int) attributes.get("mode") & S_IFMT) == S_IFBLK
                    ? Optional.of(DeviceNumber.of((long) attributes.get("rdev")))
                    : Optional.empty();
        } catch (NoSuchFileException _) {
            return Optional.empty();
        }
    }

    /// The block device that `mount` was made from.
    static Optional<DeviceNumber> behind(Mount mount) throws IOException {
        if (mount.device().major() != 0) {
            return Optional.of(mount.device());
        }
        if (!ANONYMOUS.contains(mount.type()) || !mount.source().startsWith("/")) {
            return Optional.empty();
        }
        var source = Path.of(mount.source());
        var number = number(source);
        return number.isPresent() ? number : numberIn(Path.of("/sys/class/block").resolve(source.getFileName()));
    }

    /// The loop devices that are attached to `image`.
    static Set<DeviceNumber> loops(Path image) throws IOException {
        var loops = new LinkedHashSet<DeviceNumber>();
        for (var device : ProcessEntry.list(Path.of("/sys/block"))) {
            var backing = attribute(device.resolve("loop/backing_file"));
            if (backing.isPresent() && sameFile(backing.get(), image)) {
                numberIn(device).ifPresent(loops::add);
            }
        }
        return loops;
    }

    private static boolean sameFile(String backing, Path image) throws IOException {
        if (backing.equals(image.toString()) || backing.equals(image + " (deleted)")) {
            return true;
        }
        // Another image may lie on dead storage, so it is examined only if it can be a second name of this one.
        return Files.exists(image)
                && (backing.endsWith("/" + image.getFileName()) || (int) Files.getAttribute(image, "unix:nlink") > 1)
                && Files.exists(Path.of(backing)) && Files.isSameFile(Path.of(backing), image);
    }

    static long loopOffset(DeviceNumber loop) throws IOException {
        return attribute(loop.sysfs().resolve("loop/offset")).map(Long::parseLong).orElse(0L);
    }

    /// `devices`, what is stacked on them (partitions, multipath, dm-crypt), other loop devices on the same bytes, and
    /// the other members of their btrfs.
    static Set<DeviceNumber> related(Collection<DeviceNumber> devices) throws IOException {
        var related = new LinkedHashSet<DeviceNumber>();
        var pending = new ArrayDeque<>(devices);
        while (!pending.isEmpty()) {
            var device = pending.removeFirst();
            if (!related.add(device)) {
                continue;
            }
            pending.addAll(numbersIn(ProcessEntry.list(device.sysfs().resolve("holders"))));
            pending.addAll(numbersIn(ProcessEntry.list(device.sysfs()).stream()
                    .filter(entry -> Files.exists(entry.resolve("partition"))).toList()));
            pending.addAll(btrfsMembers(device));
            var backing = attribute(device.sysfs().resolve("loop/backing_file"));
            for (var loop : backing.isPresent() ? loops(Path.of(backing.get())) : Set.<DeviceNumber>of()) {
                if (loopOffset(loop) == loopOffset(device)) {
                    pending.add(loop);
                }
            }
        }
        return related;
    }

    static Set<DeviceNumber> btrfsMembers(DeviceNumber device) throws IOException {
        var uuid = btrfsOn(device);
        return uuid.isPresent() ? btrfsMembers(uuid.get()) : Set.of();
    }

    /// The UUID of the mounted btrfs that `device` belongs to.
    static Optional<String> btrfsOn(DeviceNumber device) throws IOException {
        for (var fileSystem : ProcessEntry.list(BTRFS)) {
            String uuid = fileSystem.getFileName().toString();
            if (btrfsMembers(uuid).contains(device)) {
                return Optional.of(uuid);
            }
        }
        return Optional.empty();
    }

    /// Empty once the kernel has released that btrfs.
    static Set<DeviceNumber> btrfsMembers(String uuid) throws IOException {
        return numbersIn(ProcessEntry.list(BTRFS.resolve(uuid).resolve("devices")));
    }

    /// Whether sysfs shows that the driver of `type` has no file system on the device. False if it cannot tell.
    static boolean knownUnmounted(DeviceNumber device, String type) throws IOException {
        var driver = Path.of("/sys/fs", type);
        return Files.isDirectory(driver) && Files.exists(device.sysfs()) && switch (type) {
            case "ext4", "xfs" -> Files.notExists(driver.resolve(device.sysfs().toRealPath().getFileName()));
            case "btrfs" -> btrfsMembers(device).isEmpty();
            default -> false;
        };
    }

    /// Whether sysfs shows a live file system on one of `devices`, even if it is no longer attached anywhere.
    static boolean knownMounted(Set<DeviceNumber> devices) throws IOException {
        for (var device : devices) {
            Path name;
            try {
                name = device.sysfs().toRealPath().getFileName();
            } catch (NoSuchFileException _) {
                continue;
            }
            if (LISTED_BY_DEVICE.stream().anyMatch(driver -> Files.exists(Path.of("/sys/fs", driver).resolve(name)))
                    || btrfsOn(device).isPresent()) {
                return true;
            }
        }
        return false;
    }

    private static Set<DeviceNumber> numbersIn(List<Path> directories) throws IOException {
        var numbers = new LinkedHashSet<DeviceNumber>();
        for (var directory : directories) {
            numberIn(directory).ifPresent(numbers::add);
        }
        return numbers;
    }

    private static Optional<DeviceNumber> numberIn(Path directory) throws IOException {
        return attribute(directory.resolve("dev")).map(DeviceNumber::parse);
    }

    /// A file of sysfs; empty if the device does not have it, or has just been removed.
    static Optional<String> attribute(Path file) throws IOException {
        try {
            return Optional.of(new String(Files.readAllBytes(file), UTF_8).strip()).filter(text -> !text.isEmpty());
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException e) {
            if (Files.exists(file)) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
