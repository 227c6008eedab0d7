package io.fci.guard.host;

import java.util.Optional;

/// One ownership of one group: what a place on the machine belongs to.
public record GroupEpoch(String group, long epoch) {
    /// The name of its directory. Neither part has a dot in it.
    String directory() {
        return group + "." + epoch;
    }

    /// Whether it is the copy of a group on this node, such as `db@n1`, which no other node can take over.
    public boolean isPinned() {
        return group.contains("@");
    }

    /// Empty if no group has a directory of that name.
    static Optional<GroupEpoch> ofDirectory(String name) {
        int dot = name.lastIndexOf('.');
        return dot > 0 && name.substring(dot + 1).matches("[0-9]{1,19}")
                ? Optional.of(new GroupEpoch(name.substring(0, dot), Long.parseLong(name.substring(dot + 1))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return "group '" + group + "' epoch " + epoch;
    }
}
