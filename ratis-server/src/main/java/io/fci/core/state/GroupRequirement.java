package io.fci.core.state;

/// A condition for running a group: one entry of `placement.requires`.
public sealed interface GroupRequirement permits GroupRequirement.OnlineGroup, NodeRequirement {
    int MAX_PER_GROUP = 16;

    /// Without arguments or secrets, because every viewer reads it: "tcp:8080".
    String description();

    /// The group starts only while this other group is online, on any node.
    record OnlineGroup(GroupName group) implements GroupRequirement {
        @Override
        public String description() {
            return "group:" + group;
        }
    }
}
