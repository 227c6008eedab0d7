package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.workaround.RatisInternals.Field;
import io.fci.consensus.ratis.workaround.RatisInternals.Method;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.LifeCycle;

/// Lets a voter take part in elections although Ratis still has it in the state STARTING.
///
/// Ratis leaves that state only on a message from a leader. It applies to a new voter, and to a voter that restarts in
/// the middle of its addition or removal. If the leader dies just then and the election needs this vote, no leader is
/// ever elected. Voting is safe, because the node's log, term and vote are intact.
public final class StartingVoter {
    private StartingVoter() {}

    /// Does nothing unless the replica has started and is STARTING. Uses reflection, because Ratis has no method for it.
    public static void activate(RaftServer.Division division) {
        if (division.getInfo().getLifeCycleState() != LifeCycle.State.STARTING) {
            return;
        }
        // Ratis makes the same transition under this lock.
        synchronized (division) {
            if (((AtomicBoolean) Field.START_COMPLETE.of(division)).get() && ((LifeCycle) Field.LIFE_CYCLE.of(division))
                    .compareAndTransition(LifeCycle.State.STARTING, LifeCycle.State.RUNNING)) {
                Method.START_FOLLOWER.call(Field.ROLE_INFO.of(division), division, "an election may need this voter");
            }
        }
    }
}
