package io.fci.core.health;

import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.Optional;

/// The health of a state, as a node without a suspension sees it.
public final class ObservedHealth {
    static final long WALL = 1_700_000_000_000L;

    private ObservedHealth() {}

    public static ClusterHealth of(State state) {
        return of(state, new LocalView.Contact.Current(), 0);
    }

    /// @param millisLater since the state's last entry
    static ClusterHealth of(State state, LocalView.Contact contact, long millisLater) {
        return ClusterHealth.of(ClusterHealth.Survey.of(state),
                new LocalView(new NodeName("a"), state.clusterTime() + millisLater, WALL, contact, Optional.empty()),
                _ -> true);
    }
}
