package io.fci.core.health;

import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.ResourceName;
import java.util.Optional;

/// @param sinceWall when it began, by the leader's clock; [#UNKNOWN] if the state has no record of that
/// @param remedy the operator's next step
public record Problem(ProblemCode code, Subject subject, long sinceWall, String message, String remedy) {
    public static final long UNKNOWN = 0;

    /// @param name as in the API
    /// @param group present for a group or one of its resources
    public record Subject(String name, Optional<GroupName> group) {
        static final Subject CLUSTER = new Subject("cluster", Optional.empty());

        static Subject of(NodeName node) {
            return new Subject("nodes/" + node, Optional.empty());
        }

        static Subject of(GroupName group) {
            return new Subject("groups/" + group, Optional.of(group.root()));
        }

        static Subject of(GroupName group, ResourceName resource) {
            return new Subject("groups/" + group + "/resources/" + resource, Optional.of(group));
        }
    }
}
