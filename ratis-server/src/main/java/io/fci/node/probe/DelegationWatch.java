package io.fci.node.probe;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.ReportSender;
import io.fci.core.command.Command;
import io.fci.core.preflight.DelegationSuspects;
import io.fci.core.preflight.ProbeSchedule.Round;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.time.BackgroundTask;
import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the OCF agents on this node whose work runs outside the lease: as soon as they are online, and periodically,
/// because a helper process of the start may hide that for a while.
final class DelegationWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelegationWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final NodeName self;
    private final Journal journal;
    private final ResourceProber prober;
    private final BackgroundTask task;

    DelegationWatch(NodeName self, Journal journal, ResourceProber prober, Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.prober = prober;
        this.task = new BackgroundTask("delegation", fatal).wakeOn(journal.changes(this::addsSuspect));
        task.start(Duration.ZERO, this::step);
    }

    private boolean addsSuspect(Change change) {
        return change instanceof Change.Advanced(var before, var after, _)
                && after.groups().changedSince(before.groups()).stream().flatMap(name -> after.group(name).stream())
                        .anyMatch(group -> DelegationSuspects.of(after, group, self).stream()
                                .anyMatch(resource -> !isStillSuspect(before, group, resource)));
    }

    private Duration step() throws InterruptedException {
        var state = journal.state();
        for (var group : state.groups().ownedBy(self).toList()) {
            for (var resource : DelegationSuspects.of(state, group, self)) {
                try {
                    examine(state, group, resource);
                } catch (HandsRefused e) {
                    LOG.debug("Cannot examine an agent; retrying: group={} resource={} error={}", group.name(),
                            resource.name(), e.getMessage());
                }
            }
        }
        return INTERVAL;
    }

    private void examine(State state, Group group, ResourceSpec resource) throws HandsRefused, InterruptedException {
        long incarnation = group.owner().orElseThrow().incarnation();
        var evidence = prober.delegation(new Round(group, incarnation, state.revision(), List.of(), List.of(resource),
                List.of(), List.of(), List.of(), List.of()), resource);
        if (evidence.isPresent() && isStillSuspect(journal.state(), group, resource)) {
            LOG.warn("An agent's work runs outside the lease: group={} resource={} evidence={}", group.name(),
                    resource.name(), evidence.get());
            // The next step repeats a report that is lost.
            var _ = ReportSender.commitUrgently(journal, new Command.ReportProbes(self, incarnation,
                    Optional.of(Command.ProbeResult.uncovered(group.name(), state.revision(), resource.name()))));
        }
    }

    /// A resource that restarts meanwhile has no processes at first, and is running afterwards.
    private boolean isStillSuspect(State state, Group examined, ResourceSpec resource) {
        return state.group(examined.name()).filter(group -> group.ownership().equals(examined.ownership())
                && DelegationSuspects.of(state, group, self).contains(resource)
                && group.resource(resource.name()).attempt() == examined.resource(resource.name()).attempt())
                .isPresent();
    }

    @Override
    public void close() {
        task.close();
    }
}
