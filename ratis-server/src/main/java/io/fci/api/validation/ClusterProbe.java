package io.fci.api.validation;

import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckId;
import io.fci.core.validate.NodeReport;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Has every node run its checks. Blocks for less than 30 seconds.
public interface ClusterProbe {
    /// For an API without real machines behind it. Checks that need a measurement are skipped.
    ClusterProbe NONE = _ -> new TreeMap<>();

    SortedMap<NodeName, NodeReport> measure(Set<CheckId> checks) throws InterruptedException;
}
