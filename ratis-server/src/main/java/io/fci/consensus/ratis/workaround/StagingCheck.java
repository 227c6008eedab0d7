package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.workaround.RatisInternals.Field;
import io.fci.consensus.ratis.workaround.RatisInternals.Method;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;

/// Makes a leader check on the new voter that it is catching up. Ratis does that only when the voter answers or the log
/// is idle, so under steady writes it never gives up on a silent one.
public final class StagingCheck {
    private StagingCheck() {}

    /// Does nothing unless this node leads and is adding a voter. Uses reflection, because Ratis has no method for it.
    public static void run(RaftServer.Division division) {
        // Ratis runs the same check under this lock.
        synchronized (division) {
            var leader = (Optional<?>) Method.LEADER_STATE.call(Field.ROLE_INFO.of(division));
            if (leader.isPresent() && (Boolean) Method.IN_STAGING.call(leader.get())) {
                Method.CHECK_STAGING.call(leader.get());
            }
        }
    }
}
