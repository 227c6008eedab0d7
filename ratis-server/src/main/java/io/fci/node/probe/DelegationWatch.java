package io.fci.node.probe;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.consensus.ReportSender;
import io.fci.core.command.Command;
import io.fci.core.preflight.DelegationSuspects;
import io.fci.core.preflight.ProbeSchedule.Round;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.core.state.UnexaminedAgents;
import io.fci.time.BackgroundTask;
import io.fci.time.PausableClock;
import io.fci.transport.guard.HandsRefused;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports whether the work of the OCF agents on this node runs under the lease. It examines them as soon as they are
/// online, and periodically, because a helper process of the start may hide for a while that it does not.
final class DelegationWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DelegationWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /// How long an agent must have had a process before its group may fail over without fencing.
    private static final Duration CONFIRMATION = Duration.ofSeconds(2);
    /// The same if nothing tells that process from a helper of the start, which exits after a while.
    private static final Duration LONG_CONFIRMATION = Duration.ofSeconds(30);

    private final NodeName self;
    private final Journal journal;
    private final ResourceProber prober;
    private final PausableClock clock;
    private final BackgroundTask task;
    /// When each unexamined agent was first seen with a process, in nanoseconds.
    private Map<Start, Long> confirming = Map.of();

    private record Start(GroupName group, long epoch, ResourceName resource, int attempt) {}

    DelegationWatch(NodeName self, Journal journal, ResourceProber prober, PausableClock clock,
            Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.prober = prober;
        this.clock = clock;
        this.task = new BackgroundTask("delegation", fatal).wakeOn(journal.changes(this::addsSuspect));
        task.start(Duration.ZERO, this::step);
    }

    private boolean addsSuspect(Change change) {
        return change instanceof Change.Advanced(var before, var after, _, _)
                && after.groups().changedSince(before.groups()).stream().flatMap(name -> after.group(name).stream())
                        .anyMatch(group -> DelegationSuspects.of(after, group, self).stream()
                                .anyMatch(resource -> !isStillSuspect(before, group, resource)));
    }

    private Duration step() throws InterruptedException {
        var state = journal.state();
        var next = new HashMap<Start, Long>();
        for (var group : state.groups().ownedBy(self).toList()) {
            for (var resource : DelegationSuspects.of(state, group, self)) {
                try {
                    examine(state, group, resource, next);
                } catch (HandsRefused e) {
                    LOG.debug("Cannot examine an agent; retrying: group={} resource={} error={}", group.name(),
                            resource.name(), e.getMessage());
                }
            }
        }
        confirming = next;
        return next.isEmpty() ? INTERVAL : CONFIRMATION;
    }

    private void examine(State state, Group group, ResourceSpec resource, Map<Start, Long> next)
            throws HandsRefused, InterruptedException {
        var owner = group.owner().orElseThrow();
        var round = new Round(group, owner.incarnation(), state.revision(), List.of(), List.of(resource), List.of(),
                List.of(), List.of(), List.of());
        var evidence = prober.delegation(group.name(), resource.name());
        if (evidence.isEmpty() && UnexaminedAgents.of(state, group).contains(resource)) {
            var start = new Start(group.name(), owner.epoch(), resource.name(),
                    group.resource(resource.name()).attempt());
            long now = clock.monotonicNanos();
            next.put(start, confirming.getOrDefault(start, now));
            if (isConfirmed(round, resource, Duration.ofNanos(now - next.get(start)))
                    && isStillSuspect(journal.state(), group, resource)) {
                report(round, Command.ProbeResult.covered(group.name(), state.revision(), resource));
            }
        } else if (evidence.isPresent() && UnexaminedAgents.isConclusive(group, resource.name())
                && prober.isRunning(round, resource) && isStillSuspect(journal.state(), group, resource)) {
            // The agent is asked last, because a service that has just crashed has no process either.
            LOG.warn("An agent's work runs outside the lease: group={} resource={} evidence={}", group.name(),
                    resource.name(), evidence.get());
            report(round, Command.ProbeResult.uncovered(group.name(), state.revision(), resource.name()));
        }
    }

    private boolean isConfirmed(Round round, ResourceSpec resource, Duration withProcess) throws HandsRefused {
        return withProcess.compareTo(LONG_CONFIRMATION) >= 0
                || (withProcess.compareTo(CONFIRMATION) >= 0 && prober.listens(round, resource));
    }

    /// The next step repeats a report that is lost.
    private void report(Round round, Command.ProbeResult result) throws InterruptedException {
        var _ = ReportSender.commitUrgently(journal,
                new Command.ReportProbes(self, round.incarnation(), Optional.of(result)));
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
