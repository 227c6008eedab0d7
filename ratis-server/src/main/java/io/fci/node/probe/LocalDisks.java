package io.fci.node.probe;

import io.fci.consensus.Journal;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState;
import io.fci.core.state.SharedStorage;
import io.fci.transport.guard.DiskReading;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This node's side of the comparison of disks: what they hold, and which of them it is about to mount. Thread-safe.
public final class LocalDisks {
    private static final Logger LOG = LoggerFactory.getLogger(LocalDisks.class);
    private static final Duration MARK_TIMEOUT = Duration.ofSeconds(5);

    private final Journal journal;
    private final GuardProbes guard;
    /// Each with its group as it was then.
    private final Map<Subject, Group> announced = new ConcurrentHashMap<>();

    private record Subject(GroupName group, ResourceName resource) {}

    /// @param mounted false if this node is only about to mount it
    /// @param markOffset where it has written random bytes; 0 if it has not
    public record Use(boolean mounted, String digest, long markOffset) {}

    LocalDisks(Journal journal, GuardProbes guard) {
        this.journal = journal;
        this.guard = guard;
    }

    /// Tells other nodes that this one is about to mount the resource, until that start has succeeded or failed.
    public void announce(Group group, ResourceName resource) {
        announced.keySet().removeIf(subject -> !isAnnounced(subject));
        announced.put(new Subject(group.name(), resource), group);
    }

    public void withdraw(GroupName group, ResourceName resource) {
        announced.remove(new Subject(group, resource));
    }

    private boolean isAnnounced(Subject subject) {
        var before = announced.get(subject);
        return before != null && journal.state().group(subject.group())
                .filter(group -> group.owner().map(owner -> owner.epoch())
                        .equals(before.owner().map(owner -> owner.epoch())))
                .map(group -> group.resources().get(subject.resource()))
                .filter(now -> now.attempt() == before.resource(subject.resource()).attempt()
                        && now.phase() != ResourceState.Phase.ONLINE && !now.rests())
                .isPresent();
    }

    /// Empty if the resource names no device or image here.
    public Optional<DiskReading> read(FileSystem disk, long offset) throws HandsRefused {
        return guard.sampleDisk(disk.device(), disk.directory(), disk.format(), disk.options(), offset, true);
    }

    /// Answers another node. Empty unless this one has the resource's device mounted for writing, or is about to.
    ///
    /// @param callersDigest if the device has the same, it is marked so that it differs from a clone
    public Optional<Use> use(GroupName name, ResourceName resource, long offset, String callersDigest)
            throws HandsRefused {
        var found = journal.state().group(name).flatMap(group -> group.inEffect().resource(resource))
                .flatMap(spec -> SharedStorage.writableDisk(spec.kind()));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        var disk = found.get();
        // In this order, because the announcement ends only after the mount.
        boolean starting = isAnnounced(new Subject(name, resource));
        var reading = guard.sampleDisk(disk.device(), disk.directory(), disk.format(), disk.options(), offset,
                starting);
        if (reading.isEmpty()) {
            return Optional.empty();
        }
        boolean alike = reading.get().writable() && reading.get().digest().equals(callersDigest);
        return Optional.of(new Use(reading.get().writable(), reading.get().digest(),
                alike ? mark(name, resource, disk) : 0));
    }

    /// In a process of its own, because a write to a frozen file system would block a thread of the guard for good.
    private long mark(GroupName group, ResourceName resource, FileSystem disk) throws HandsRefused {
        var process = disk.process();
        var command = new ArrayList<>(process.command());
        command.set(0, Path.of(System.getProperty("fci.home", "/"), "bin", command.getFirst()).normalize().toString());
        command.set(1, "mark");
        var exit = guard.run(new GroupClaim(1, group.value(), 1), resource.value(), ResourceProber.program(process,
                command, Map.of("FCI_GROUP", group.value(), "FCI_RESOURCE", resource.value())), MARK_TIMEOUT);
        var offset = exit.said().lines().filter(line -> line.matches("[0-9]{1,18}")).findFirst();
        if (offset.isEmpty()) {
            LOG.warn("Cannot mark a disk, so a clone of it counts as the same one: device={} error={}", disk.device(),
                    exit.said().strip());
        }
        return offset.map(Long::parseLong).orElse(0L);
    }
}
