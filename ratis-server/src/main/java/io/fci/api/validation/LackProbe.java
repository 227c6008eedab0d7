package io.fci.api.validation;

import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.Lack;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import java.util.List;
import java.util.SortedMap;

/// What nodes lack of a specification that the log does not have yet.
public interface LackProbe {
    /// Asks nobody.
    LackProbe NONE = (_, _, _) -> Sorted.empty();

    /// Nodes that are not known to lack anything are left out. Bounded in time, may block.
    SortedMap<NodeName, List<Lack>> lacks(State state, GroupName name, GroupSpec spec);
}
