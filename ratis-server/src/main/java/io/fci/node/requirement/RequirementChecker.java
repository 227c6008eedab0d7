package io.fci.node.requirement;

import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult.Failure;
import java.util.Optional;

/// Checks a requirement once on this node. Called by many threads; may block.
public interface RequirementChecker {
    /// @return empty if it is met
    Optional<Failure> check(NodeRequirement requirement) throws InterruptedException;
}
