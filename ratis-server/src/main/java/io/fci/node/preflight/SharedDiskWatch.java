package io.fci.node.preflight;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.ReportSender;
import io.fci.core.command.Command;
import io.fci.core.preflight.DiskRivals;
import io.fci.core.preflight.DiskRivals.Rival;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.SharedStorage;
import io.fci.core.state.State;
import io.fci.node.preflight.DiskComparison.Result;
import io.fci.time.BackgroundTask;
import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports a disk that this standby shares with the owner although it is declared `safe_without_fencing`. Once the
/// owner is lost, nothing could be compared any more.
final class SharedDiskWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedDiskWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final NodeName self;
    private final Journal journal;
    private final DiskComparison comparison;
    private final BackgroundTask task;
    /// The mounts that are on another disk than this node's.
    private final Set<Mount> different = new HashSet<>();

    private record Mount(Rival owner, long epoch, FileSystem disk) {}

    SharedDiskWatch(NodeName self, Journal journal, DiskComparison comparison, Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.comparison = comparison;
        this.task = new BackgroundTask("shared-disks", fatal).wakeOn(journal.changes(this::addsMount));
        task.start(Duration.ZERO, this::step);
    }

    private boolean addsMount(Change change) {
        return change instanceof Change.Advanced(var before, var after, _, _)
                && after.groups().changedSince(before.groups()).stream()
                        .anyMatch(name -> !before.group(name).map(group -> mounts(before, group)).orElse(List.of())
                                .containsAll(after.group(name).map(group -> mounts(after, group)).orElse(List.of())));
    }

    private List<Mount> mounts(State state, Group group) {
        return DiskRivals.ofOwner(state, group, self).stream().map(resource -> {
            var owner = group.owner().orElseThrow();
            return new Mount(new Rival(owner.node(), group.name(), resource.name(), true), owner.epoch(),
                    SharedStorage.writableDisk(resource.kind()).orElseThrow());
        }).toList();
    }

    private Duration step() throws InterruptedException {
        var state = journal.state();
        var mounts = state.groups().values().stream().flatMap(group -> mounts(state, group).stream()).toList();
        different.retainAll(Set.copyOf(mounts));
        var node = state.node(self).filter(each -> each.isUp() && !each.witness());
        for (var mount : mounts) {
            if (node.isPresent() && !different.contains(mount) && isShared(mount)) {
                // The next step repeats a report that is lost.
                var _ = ReportSender.commitUrgently(journal, new Command.ReportProbes(self, node.get().life().last(),
                        Optional.of(Command.ProbeResult.uncovered(mount.owner().group(), state.revision(),
                                mount.owner().resource()))));
            }
        }
        return INTERVAL;
    }

    private boolean isShared(Mount mount) throws InterruptedException {
        try {
            var result = comparison.compare(mount.disk(), List.of(mount.owner())).get(mount.owner());
            if (result == Result.DIFFERENT) {
                different.add(mount);
            }
            return result == Result.SAME || result == Result.CHANGING;
        } catch (HandsRefused e) {
            // Storage that admits one node at a time, such as DRBD, refuses a standby's reads.
            LOG.debug("Cannot read a disk; retrying: device={} error={}", mount.disk().device(), e.getMessage());
            return false;
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
