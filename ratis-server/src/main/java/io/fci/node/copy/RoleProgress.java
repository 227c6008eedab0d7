package io.fci.node.copy;

import io.fci.core.placement.RequirementResults;
import io.fci.core.replication.CopyGoals.RoleStep;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.State;
import io.fci.resource.Ending;
import java.util.Optional;

/// How far the monitor has got with the primary role of its latest epoch. Not thread-safe.
final class RoleProgress {
    private final NodeName self;
    private Optional<Ending> ending = Optional.empty();
    private long epoch;
    private RoleStep step = RoleStep.STOPPED;
    private long leavingSince;
    /// The latest epoch whose preparation is over.
    private long preparedEpoch;
    private long preparedAt;
    /// The latest epoch whose process has been replaced.
    private long exitedEpoch;

    RoleProgress(NodeName self) {
        this.self = self;
    }

    static boolean runs(Group group) {
        return group.owner().filter(owner -> owner.intent() instanceof Ownership.Intent.Run).isPresent();
    }

    boolean owns(Group group, long asked) {
        return group.owner().filter(owner -> owner.node().equals(self) && owner.epoch() == asked).isPresent();
    }

    /// The promotion needs no agent, so it does not wait for the probes that the group's other resources need.
    RoleStep stepOf(Group group) {
        return owns(group, epoch) ? step : runs(group) ? RoleStep.STARTED : RoleStep.STOPPED;
    }

    boolean shouldServe(Group group) {
        return step == RoleStep.STARTED && owns(group, epoch) && runs(group);
    }

    void begin(long next, Ending nextEnding) {
        if (next != epoch) {
            epoch = next;
            step = RoleStep.STARTED;
        }
        ending = Optional.of(nextEnding);
        if (step == RoleStep.STOPPED) {
            fail("it has been demoted, and needs a new epoch");
        }
    }

    void fail(String why) {
        ending.ifPresent(each -> each.end(why));
    }

    void processReplaced(String why) {
        exitedEpoch = epoch;
        fail(why);
    }

    boolean hasExited(long asked) {
        return asked == exitedEpoch;
    }

    /// Whether the role of that epoch works, and its group is about to stop as planned. After a failure, a preparation
    /// would only prolong the outage.
    boolean mayPrepare(State state, Group group, long asked) {
        return asked == epoch && owns(group, epoch) && !runs(group) && ending.flatMap(Ending::how).isEmpty()
                && group.operation().stream().mapToObj(state::operation).flatMap(Optional::stream)
                        .allMatch(operation -> RequirementResults.servesUntilStopped(state, group, operation));
    }

    /// @return when the preparation began, since each resource of the group waits for the same one
    long leave(long now) {
        if (step == RoleStep.STARTED) {
            step = RoleStep.LEAVING;
            leavingSince = now;
        }
        return leavingSince;
    }

    boolean isLeaving() {
        return step == RoleStep.LEAVING;
    }

    /// @return false if the preparation of this epoch was over already
    boolean finishPreparation(long now) {
        boolean first = preparedEpoch != epoch;
        preparedEpoch = epoch;
        preparedAt = first ? now : preparedAt;
        return first;
    }

    long preparedAt() {
        return preparedAt;
    }

    void stop(long stopped) {
        epoch = stopped;
        step = RoleStep.STOPPED;
    }
}
