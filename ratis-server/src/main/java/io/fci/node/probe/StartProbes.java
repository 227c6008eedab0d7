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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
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
    /// A search reads the program's file, whose storage may hang.
    private static final long QUICK_TIMEOUT_MILLIS = 250;
    /// The first search does most of the work for all others.
    private static final int MAX_EARLY_SEARCHES = 16;

    private final NodeName self;
    private final Journal journal;
    private final ProcessProber processes;
    private final AtomicBoolean searchingEarly = new AtomicBoolean();
    private final Journal.Subscription subscription;

    public StartProbes(NodeName self, Journal journal, GuardProbes guard) {
        this.self = self;
        this.journal = journal;
        this.processes = new ProcessProber(self, guard);
        this.subscription = journal.follow(this::followMoves);
    }

    @Override
    public Optional<String> obstacle(GroupClaim claim, ResourceSpec resource) throws HandsRefused {
        var group = watched(claim, resource);
        return group.isEmpty()
                ? Optional.empty()
                : processes.findBesideOwn(claim, group.get(), resource).map(found -> self + " " + found);
    }

    @Override
    public boolean allowsQuickStart(GroupClaim claim, ResourceSpec resource) {
        if (watched(claim, resource).isEmpty()) {
            return true;
        }
        var search = new FutureTask<>(() -> obstacle(claim, resource));
        Thread.ofVirtual().name("probe").start(search);
        try {
            return search.get(QUICK_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).isEmpty();
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("The process will start with a request of its own: group={} resource={} error={}", claim.group(),
                    resource.name(), e.toString());
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Optional<Group> watched(GroupClaim claim, ResourceSpec resource) {
        return journal.state().group(new GroupName(claim.group()))
                .filter(group -> ProbeResults.isWatchedOn(group, resource.name(), self)
                        && group.spec().resources().contains(resource));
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
