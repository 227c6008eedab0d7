package io.fci.testkit;

import io.fci.core.state.NodeName;
import io.fci.core.state.RequirementResult.Failure;
import io.fci.node.requirement.RequirementChecker;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The results of requirement checks: all pass, except those that the test has failed. Thread-safe.
final class SimulatedRequirements {
    private record OnNode(NodeName node, String description) {}

    private final Set<OnNode> failing = ConcurrentHashMap.newKeySet();

    void fail(NodeName node, String description) {
        failing.add(new OnNode(node, description));
    }

    void restore(NodeName node, String description) {
        if (!failing.remove(new OnNode(node, description))) {
            throw new IllegalStateException("failRequirement() was not called for '" + description + "' on " + node);
        }
    }

    RequirementChecker checkerOf(NodeName node) {
        return requirement -> failing.contains(new OnNode(node, requirement.description()))
                ? Optional.of(Failure.of("failed by the test", ""))
                : Optional.empty();
    }
}
