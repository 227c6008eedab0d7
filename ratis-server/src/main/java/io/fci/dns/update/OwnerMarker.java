package io.fci.dns.update;

import io.fci.config.NodeConfig.DnsUpdate;
import java.util.Optional;
import java.util.regex.Pattern;

/// Whose records are at a name: a text record beside them.
///
/// @param group the uid of the group, which a group that is created again under the same name has not got
record OwnerMarker(String cluster, String group, long epoch) {
    /// Under the name that it is about.
    static final String LABEL = DnsUpdate.MARKER_LABEL;

    private static final Pattern TEXT = Pattern.compile("fci cluster=([^ ]+) group=([^ ]+) epoch=([0-9]{1,18})");

    String text() {
        return "fci cluster=" + cluster + " group=" + group + " epoch=" + epoch;
    }

    /// Whether the same group published the other marker's records, at this epoch or before.
    boolean supersedes(OwnerMarker other) {
        return cluster.equals(other.cluster) && group.equals(other.group) && epoch >= other.epoch;
    }

    static Optional<OwnerMarker> of(String text) {
        var found = TEXT.matcher(text);
        return found.matches()
                ? Optional.of(new OwnerMarker(found.group(1), found.group(2), Long.parseLong(found.group(3))))
                : Optional.empty();
    }
}
