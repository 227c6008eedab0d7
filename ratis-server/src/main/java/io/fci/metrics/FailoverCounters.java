package io.fci.metrics;

import io.fci.consensus.Change;
import io.fci.consensus.Journal;
import io.fci.core.state.EventCode;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Operation;
import io.fci.core.state.Operation.Cause;
import io.fci.core.state.State;
import io.fci.core.status.GroupStates;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Counts failovers, outages, resource failures and fencing attempts from the log.
///
/// Every replica applies every entry, but only the node that acted counts it: the new owner, or the node that ran the
/// fence agent. So the sum over all nodes counts nothing twice, even if a node applies an entry late.
/// Subscribe after the first barrier, so that replayed entries are not counted again.
///
/// The applying thread writes, and never waits for a reader. Its path has no lambdas, which the first failover would
/// have to link.
public final class FailoverCounters implements Journal.Subscriber {
    private static final Logger LOG = LoggerFactory.getLogger(FailoverCounters.class);

    private final NodeName self;
    private final AtomicLongArray failovers = new AtomicLongArray(Cause.values().length);
    private final AtomicLongArray outageMillis = new AtomicLongArray(Cause.values().length);
    private final AtomicLong resourceFailures = new AtomicLong();
    private final AtomicLong fencingSuccesses = new AtomicLong();
    private final AtomicLong fencingFailures = new AtomicLong();
    private final Map<GroupName, GroupTotals> groups = new ConcurrentHashMap<>();
    /// The first cause of each outage that has outlasted the operation with which it began.
    private final Map<GroupName, Cause> firstCauses = new HashMap<>();

    /// @param uid tells the group from an earlier one of the same name
    record GroupTotals(String uid, long failovers, long outageMillis) {}

    public FailoverCounters(NodeName self) {
        this.self = self;
    }

    @Override
    public void changed(Change change) {
        try {
            if (change instanceof Change.Advanced advanced) {
                countEvents(advanced);
                for (var name : advanced.after().groups().changedSince(advanced.before().groups())) {
                    countGroup(name, advanced.before(), advanced.after());
                }
            } else {
                groups.keySet().retainAll(change.after().groups().keySet());
                firstCauses.clear();
            }
        } catch (RuntimeException e) {
            // An exception would stop the replica, which no metric is worth.
            LOG.error("Could not update the failover metrics: revision={}", change.after().revision(), e);
        }
    }

    private void countEvents(Change.Advanced change) {
        for (var event : change.events()) {
            if (self.equals(event.node().orElse(null))) {
                if (event.is(EventCode.RESOURCE_FAILED)) {
                    resourceFailures.incrementAndGet();
                } else if (event.is(EventCode.NODE_FENCED)) {
                    fencingSuccesses.incrementAndGet();
                } else if (event.is(EventCode.FENCING_FAILED)) {
                    fencingFailures.incrementAndGet();
                }
            }
        }
    }

    private void countGroup(GroupName name, State before, State after) {
        var previous = before.groups().get(name);
        var group = after.groups().get(name);
        if (previous == null || group == null || !previous.uid().equals(group.uid())) {
            groups.remove(name);
            firstCauses.remove(name);
            return;
        }
        var earlier = operationOf(before, previous);
        var current = operationOf(after, group);
        if (earlier.isPresent() && earlier.get().outage().from().isPresent()
                && earlier.get().outage().millis().isEmpty()) {
            followOutage(group, earlier.get(), current, after);
        }
        if (current.isPresent() && current.get().kind() == Operation.Kind.FAILOVER && isAssignedHere(previous, group)
                && !(earlier.isPresent() && earlier.get().id() == current.get().id() && wasAssigned(earlier.get()))) {
            failovers.incrementAndGet(current.get().cause().ordinal());
            add(group, 1, 0);
        }
    }

    /// @param open the group's operation before this entry; its outage had not ended
    private void followOutage(Group group, Operation open, Optional<Operation> current, State after) {
        var cause = firstCauses.getOrDefault(group.name(), open.cause());
        long millis = endedOutageMillis(group, open, after);
        if (millis < 0 && current.isPresent() && current.get().outage().from().equals(open.outage().from())) {
            if (current.get().id() != open.id()) {
                firstCauses.put(group.name(), cause);
            }
            return;
        }
        firstCauses.remove(group.name());
        if (millis >= 0 && self.equals(group.lastOwner().orElse(null))) {
            outageMillis.addAndGet(cause.ordinal(), millis);
            add(group, 0, millis);
        }
    }

    /// Negative if this entry did not end the outage.
    private static long endedOutageMillis(Group group, Operation open, State after) {
        var ended = after.operation(open.id());
        if (ended.isPresent()) {
            return ended.get().outage().millis().orElse(-1);
        }
        // While many operations run, as after the loss of a large node, the state drops each one as soon as it ends.
        return open.isRunning() && GroupStates.serves(group)
                ? Math.max(0, after.clusterTime() - open.outage().from().getAsLong())
                : -1;
    }

    /// After a common outage, one failover may first assign the group to a node whose lease has ended too.
    private static boolean wasAssigned(Operation operation) {
        for (var step : operation.steps()) {
            if (step.action() == Operation.Action.ASSIGN && step.failure().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private boolean isAssignedHere(Group previous, Group group) {
        var owner = group.owner();
        return owner.isPresent() && owner.get().node().equals(self)
                && (previous.owner().isEmpty() || previous.owner().get().epoch() != owner.get().epoch());
    }

    private static Optional<Operation> operationOf(State state, Group group) {
        return group.operation().isPresent() ? state.operation(group.operation().getAsLong()) : Optional.empty();
    }

    private void add(Group group, long moreFailovers, long moreMillis) {
        var totals = totalsOf(group);
        groups.put(group.name(),
                new GroupTotals(group.uid(), totals.failovers() + moreFailovers, totals.outageMillis() + moreMillis));
    }

    GroupTotals totalsOf(Group group) {
        var totals = groups.get(group.name());
        return totals != null && totals.uid().equals(group.uid()) ? totals : new GroupTotals(group.uid(), 0, 0);
    }

    long failovers(Cause cause) {
        return failovers.get(cause.ordinal());
    }

    long outageMillis(Cause cause) {
        return outageMillis.get(cause.ordinal());
    }

    long resourceFailures() {
        return resourceFailures.get();
    }

    long fencingSuccesses() {
        return fencingSuccesses.get();
    }

    long fencingFailures() {
        return fencingFailures.get();
    }
}
