package io.fci.core.state;

import java.util.Arrays;
import java.util.Optional;

/// A replicated setting of the whole cluster. Each is a duration from 0 to its maximum.
public enum ClusterSetting {
    /// How long a group may stay suspended after its owner's lease has expired; 0: it stops at expiry.
    SUSPEND_LIMIT("suspend_limit", Feature.SUSPENSION, 30_000, 0, 600_000),
    /// How long a quorum that starts holds back its first leases for a member that does not answer. The default is well
    /// above the 30 s for which spanning tree blocks a port.
    COLD_START_WAIT("cold_start_wait", Feature.COLD_START_WAIT, 45_000, 45_000, 3_600_000);

    private final String key;
    private final Feature feature;
    private final long newClusterMillis;
    private final long upgradedMillis;
    private final long maxMillis;

    ClusterSetting(String key, Feature feature, long newClusterMillis, long upgradedMillis, long maxMillis) {
        this.key = key;
        this.feature = feature;
        this.newClusterMillis = newClusterMillis;
        this.upgradedMillis = upgradedMillis;
        this.maxMillis = maxMillis;
    }

    public static Optional<ClusterSetting> named(String key) {
        return Arrays.stream(values()).filter(setting -> setting.key.equals(key)).findFirst();
    }

    /// Its name for operators and in the log.
    public String key() {
        return key;
    }

    public Feature feature() {
        return feature;
    }

    /// The first value in a cluster that was founded by a release with this setting.
    public long newClusterMillis() {
        return newClusterMillis;
    }

    /// The value in a cluster that an earlier release founded.
    public long upgradedMillis() {
        return upgradedMillis;
    }

    public long maxMillis() {
        return maxMillis;
    }
}
