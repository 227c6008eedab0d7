package io.fci.core.state;

import java.util.SortedMap;

/// The values of the cluster's settings.
///
/// @param values in milliseconds; an absent setting has its [ClusterSetting#upgradedMillis]
public record ClusterSettings(SortedMap<ClusterSetting, Long> values) {
    public static final ClusterSettings NONE = new ClusterSettings(Sorted.empty());

    public ClusterSettings {
        values = Sorted.copyOf(values);
    }

    public long millis(ClusterSetting setting) {
        return values.getOrDefault(setting, setting.upgradedMillis());
    }

    public ClusterSettings with(ClusterSetting setting, long millis) {
        return new ClusterSettings(Sorted.with(values, setting, millis));
    }
}
