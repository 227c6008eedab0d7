package io.fci.guard.mount;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/// Unmounts what a resource mounted. Success lets another node mount the storage, so it needs the kernel's evidence.
///
/// @param shareable the storage is read-only or declared safe without fencing
/// @param patience how long to retry; shorter than the stop timeout, so that the reason reaches the operator
record StopAction(MountSpec spec, RecordStore store, boolean shareable, Duration patience) {
    private static final Duration POLL = Duration.ofMillis(100);
    /// Longer than the grace before SIGKILL.
    private static final Duration MAX_SHARE_EVICTION = Duration.ofSeconds(3);
    private static final int MAX_NAMED_USERS = 3;

    void run() throws IOException {
        boolean released = false;
        // An earlier release may have stacked several mounts under one mark.
        for (var record = load(); record.isPresent(); record = load()) {
            if (store.read().flatMap(MountRecord::identity).isEmpty()) {
                store.write(record.get());
            }
            // If its own mount has vanished, the storage may have been mounted again in a way that it cannot recognise.
            released |= record.get().original(MountTable.current()).isPresent();
            release(record.get());
            store.remove();
        }
        if (!released) {
            requireNoForeignMount();
        }
        if (store.hasLegacyMark()) {
            store.removeLegacyMark();
        }
    }

    private Optional<MountRecord> load() throws IOException {
        return RecordRecovery.load(spec, store, MountTable.current());
    }

    /// A mount that the resource did not make is left alone, but another node must not add a second one.
    private void requireNoForeignMount() throws IOException {
        if (shareable || spec.bind()) {
            return;
        }
        var source = MountSource.of(spec);
        var table = MountTable.current();
        if (source instanceof MountSource.Named || source instanceof MountSource.Missing
                || StartAction.sibling(source, store, table).isPresent()) {
            return;
        }
        String directory = table.canonical(spec.directory());
        var place = MountProbe.find(spec)
                .filter(at -> !(source instanceof MountSource.Network) || at.equals(directory));
        if (place.filter(SystemDirectories::contains).isPresent()) {
            // The node's own disk, named by mistake. It is not shared, and could never be unmounted.
            return;
        }
        if (place.isPresent()) {
            throw new IOException(spec.device() + " is mounted at " + place.get()
                    + ", but not by this resource; unmount it by hand");
        }
        var top = table.top(directory).filter(mount -> mount.type().equals(spec.type()));
        if (top.isPresent() && store.hasLegacyMark() && !SystemDirectories.contains(directory)) {
            // The name may have led to this mount's device when an earlier release ran the start.
            throw new IOException(top.get().source() + " is mounted at " + directory + ", and " + spec.device()
                    + " no longer names it; unmount it by hand");
        }
        if (source instanceof MountSource.Image && BlockDevices.knownMounted(source.devices())) {
            throw new IOException(stillHeld());
        }
        // A path of a multipath device, or a physical volume, is always held. Naming one is a failed start, no more.
        if (source instanceof MountSource.Block block
                && ProcessEntry.list(block.number().sysfs().resolve("holders")).isEmpty()
                && !Disk.of(block.path(), block.number()).free()) {
            throw new IOException(stillHeld());
        }
    }

    void release(MountRecord record) throws IOException {
        unmount(record);
        if (record.disk().isPresent()) {
            new WriteProtection(store, record.disk().get()).lift();
        }
    }

    private void unmount(MountRecord record) throws IOException {
        var table = MountTable.current();
        var original = record.original(table);
        var others = store.others();
        boolean network = NetworkShare.isNetwork(spec.type());
        boolean whole = record.exclusive() && !(network && shareable) && !sharedWith(record, others, table);
        var copied = original.filter(_ -> !network);
        var copies = new HashSet<MountKey>();
        copied.ifPresent(mount -> copies.addAll(copiesIn(table, mount)));
        // If the start mounted nothing, a mount of the device elsewhere is not the resource's.
        boolean everywhere = whole && record.identity().isPresent();
        UnmountPass.Ownership ownership = mount -> original.map(MountKey::of).equals(Optional.of(MountKey.of(mount)))
                || ((everywhere || record.samePlace(mount))
                        && (copies.contains(MountKey.of(mount)) || record.sameStorage(mount)));
        var otherGroups = others.stream().filter(other -> !other.group().equals(record.group())).toList();
        var disk = record.disk().filter(_ -> whole);
        var eviction = new MountEviction();
        var lastUsers = List.<MountUsers.User>of();
        long deadline = System.nanoTime() + patience.toNanos();
        if (copied.isPresent()) {
            if (disk.isPresent() && disk.get().carriesDirectly(copied.get())
                    && freesDisk(new UnmountPass(ownership, otherGroups, whole), disk.get())) {
                return;
            }
            // An anonymous device number identifies a file system only while it is mounted, so this comes first.
            for (var process : ProcessEntry.withOtherMounts()) {
                copies.addAll(copiesIn(process.mounts(), copied.get()));
            }
        }
        // While a user is left, no other file system can get the share's device number.
        boolean shareInUse = network && original.isPresent() && new ShareUsers(record, original.get(), ownership, whole)
                .evict(eviction, Collections.min(List.of(MAX_SHARE_EVICTION, patience.dividedBy(2))));
        while (true) {
            boolean lastAttempt = System.nanoTime() - deadline > 0;
            var pass = new UnmountPass(ownership, otherGroups, whole);
            try (var _ = new ProgressReporter(disk.map(Disk::number))) {
                pass.run();
            }
            boolean unmounted = pass.obstacles().isEmpty();
            if (unmounted && disk.isPresent() && disk.get().free()) {
                return;
            }
            if (pass.progressed() && !lastAttempt) {
                continue;
            }
            // Without a device, the evidence is a pass that finds no mount, and no user of a lazily detached one.
            boolean gone = unmounted && disk.isEmpty() && !pass.progressed();
            var users = gone && original.isPresent() && !shareInUse
                    ? List.<MountUsers.User>of()
                    : pass.users(record, shareInUse || (disk.isPresent() && !disk.get().replaced())).find();
            if (gone && users.isEmpty()) {
                return;
            }
            lastUsers = users.isEmpty() ? lastUsers : users;
            eviction.signal(users, record.directory());
            if (lastAttempt) {
                throw new IOException((unmounted ? stillHeld() : pass.obstacles().getFirst()) + describe(lastUsers));
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /// The unmount usually propagates to every copy. The kernel then proves that the disk is free, which saves
    /// searching all processes for other mount namespaces.
    private static boolean freesDisk(UnmountPass pass, Disk disk) throws IOException {
        try (var _ = new ProgressReporter(Optional.of(disk.number()))) {
            pass.runInOwnNamespace();
        }
        return pass.obstacles().isEmpty() && disk.free() && disk.isAttached();
    }

    /// Resources may share a btrfs or an export. The last one to stop proves that it is free.
    private static boolean sharedWith(MountRecord record, List<MountRecord> others, MountTable table)
            throws IOException {
        for (var other : others) {
            var mount = other.bind() ? Optional.<Mount>empty() : other.original(table);
            if (mount.isPresent() && record.sameStorage(mount.get())) {
                return true;
            }
        }
        return false;
    }

    private record MountKey(int id, DeviceNumber device, String point) {
        static MountKey of(Mount mount) {
            return new MountKey(mount.id(), mount.device(), mount.point());
        }
    }

    private static Set<MountKey> copiesIn(MountTable table, Mount original) {
        return table.mounts().stream().filter(mount -> mount.device().equals(original.device())).map(MountKey::of)
                .collect(Collectors.toSet());
    }

    private String stillHeld() {
        return "the kernel still holds " + spec.device() + " (an overlay, a loop device or a lazy unmount?)";
    }

    private static String describe(List<MountUsers.User> users) {
        return users.isEmpty()
                ? ""
                : users.stream().limit(MAX_NAMED_USERS).map(MountUsers.User::description)
                        .collect(Collectors.joining("; ", " - last used by ", ""));
    }
}
