package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.workaround.RatisInternals.Field;
import io.fci.consensus.ratis.workaround.RatisInternals.Method;
import java.util.Optional;
import org.apache.ratis.server.RaftServer;

/// Stops a leader from sending to a voter that is no longer in the configuration. A leader that is elected during a
/// removal completes it with its first entry, and Ratis then keeps the appender for the rest of the term.
public final class StaleAppenders {
    private StaleAppenders() {}

    /// Does nothing unless this node leads and no change is in progress. Uses reflection, because Ratis has no method
    /// for it.
    public static void remove(RaftServer.Division division) {
        // Ratis changes its configuration and its appenders under this lock.
        synchronized (division) {
            var configuration = division.getRaftConf();
            var leader = (Optional<?>) Method.LEADER_STATE.call(Field.ROLE_INFO.of(division));
            if (leader.isPresent() && configuration.getPreviousPeers().isEmpty()
                    && !(Boolean) Method.IN_STAGING.call(leader.get())) {
                Method.UPDATE_SENDERS.call(leader.get(), configuration);
            }
        }
    }
}
