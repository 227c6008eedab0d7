package io.fci.node.probe;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.core.placement.ProbeResults;
import io.fci.core.state.EventCode;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.ProbeMethod;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import io.fci.node.StartCheck;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.GuardProbes;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.ProcessQuery;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks for a second copy of a process on this node just before each start, because one may have appeared since the
/// last periodic probe. Thread-safe.
///
/// The guard reads only the processes that have changed since its last search. So this node also searches while a
/// failing owner's lease expires, or a moving group stops, which leaves little for the time in which clients wait.
public final class StartProbes implements StartCheck, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StartProbes.class);
    /// The first search does most of the work for all others.
    private static final int MAX_EARLY_SEARCHES = 16;

    private final NodeName self;
    private final Journal journal;
    private final ProcessProber processes;
    private final SearchQueue searches = new SearchQueue(Duration.ofMillis(250), Duration.ofSeconds(1));
    private final AtomicBoolean searchingEarly = new AtomicBoolean();
    private final Journal.Subscription subscription;

    public StartProbes(NodeName self, Journal journal, GuardProbes guard) {
        this.self = self;
        this.journal = journal;
        this.processes = new ProcessProber(self, guard);
        this.subscription = journal.follow(this::followMoves);
    }

    @Override
    public Optional<String> obstacle(GroupClaim claim, ResourceSpec resource, boolean again)
            throws HandsRefused, InterruptedException {
        var group = watching(claim, resource);
        if (group.isEmpty()) {
            return Optional.empty();
        }
        var found = again || ProbeResults.isActiveOn(group.get(), resource.name(), self)
                ? processes.findBesideOwn(claim, group.get(), resource)
                : findBeforeFirstStart(claim, group.get(), resource);
        return found.map(text -> self + " " + text);
    }

    @Override
    public Optional<ProcessQuery> search(GroupClaim claim, ResourceSpec resource) {
        return watching(claim, resource).map(group -> ProbeResults.isActiveOn(group, resource.name(), self)
                ? ProcessProber.query(group, resource)
                : ProcessProber.queryWithoutPidFile(group, resource));
    }

    private Optional<Group> watching(GroupClaim claim, ResourceSpec resource) {
        return journal.state().group(new GroupName(claim.group()))
                .filter(group -> ProbeResults.isWatchedOn(group, resource.name(), self)
                        && group.spec().resources().contains(resource));
    }

    /// The last periodic probe found nothing, so a search that hangs or fails must not keep the service down.
    private Optional<String> findBeforeFirstStart(GroupClaim claim, Group group, ResourceSpec resource)
            throws InterruptedException {
        try {
            return searches.run(group.spec().priority(), claim.group(),
                    () -> processes.findWithoutPidFile(claim, group, resource));
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("Starting without a search for a second process: group={} resource={} error={}", claim.group(),
                    resource.name(), e.getCause() == null ? "no answer in time" : e.getCause().getMessage());
            return Optional.empty();
        }
    }

    /// The node has missed several heartbeats. Does not block.
    public void overdue(NodeName node) {
        var state = journal.state();
        if (!node.equals(self)) {
            searchEarly(state, state.groups().ownedBy(node).filter(group -> group.spec().mayRunOn(self)));
        }
    }

    private void followMoves(Change change) {
        if (change instanceof Change.Advanced(var before, var after, _)
                && change.includes(Set.of(EventCode.GROUP_MOVING))) {
            searchEarly(after, after.groups().changedSince(before.groups()).stream()
                    .flatMap(name -> after.group(name).stream()).filter(group -> isMovingHere(after, group)));
        }
    }

    private boolean isMovingHere(State state, Group group) {
        return group.operation().stream().mapToObj(state::operation).flatMap(Optional::stream)
                .filter(Operation::isRunning).anyMatch(operation -> operation.to().equals(Optional.of(self)));
    }

    /// @param groups is consumed on another thread
    private void searchEarly(State state, Stream<Group> groups) {
        var node = state.node(self).filter(Node::isUp);
        if (node.isEmpty() || !searchingEarly.compareAndSet(false, true)) {
            return;
        }
        Thread.ofVirtual().name("probe").start(() -> {
            try {
                for (var each : groups.flatMap(StartProbes::searchable).limit(MAX_EARLY_SEARCHES).toList()) {
                    // The search before the start repeats any finding.
                    var claim = new GroupClaim(node.get().life().last(), each.getKey().name().value(),
                            state.revision());
                    var _ = processes.find(claim, each.getKey(), each.getValue());
                }
            } catch (HandsRefused e) {
                LOG.debug("Early search for processes failed: error={}", e.getMessage());
            } finally {
                searchingEarly.set(false);
            }
        });
    }

    private static Stream<Map.Entry<Group, ResourceSpec>> searchable(Group group) {
        return group.spec().resources().stream().filter(resource -> ProbeMethod.of(resource) == ProbeMethod.PROCESS)
                .map(resource -> Map.entry(group, resource));
    }

    @Override
    public void close() {
        subscription.close();
    }
}
