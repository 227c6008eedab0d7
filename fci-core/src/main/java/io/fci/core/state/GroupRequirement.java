package io.fci.core.state;

/// A condition for running a group: one entry of `placement.requires`.
public sealed interface GroupRequirement permits GroupRequirement.OnlineGroup, NodeRequirement {
    int MAX_PER_GROUP = 16;

    /// Without arguments or secrets, because every viewer reads it: "tcp:8080".
    String description();

    /// What the owner must have of a required group. The names are stored.
    enum Where {
        ANYWHERE("group:"),
        /// An online child of a group that runs on every node.
        SAME_NODE("local:"),
        /// A standby that is ready for reads, or the primary if there is none.
        STANDBY("standby:");

        private final String prefix;

        Where(String prefix) {
            this.prefix = prefix;
        }
    }

    /// The group starts only while this other group is online.
    record OnlineGroup(GroupName group, Where where) implements GroupRequirement {
        public OnlineGroup(GroupName group) {
            this(group, Where.ANYWHERE);
        }

        @Override
        public String description() {
            return where.prefix + group;
        }
    }
}
