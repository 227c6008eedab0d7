package io.fci.core.state;

/// Name of a group, unique in the cluster; also the last part of its API name "groups/orders". A child, which FCI
/// derives for one node, is named "orders@n1".
public record GroupName(String value) implements Comparable<GroupName> {
    private static final char SEPARATOR = '@';

    public GroupName {
        if (!isValid(value)) {
            throw new IllegalArgumentException(Names.labelRule("group", value));
        }
    }

    public static boolean isValid(String text) {
        int at = text.indexOf(SEPARATOR);
        return at < 0
                ? Names.isLabel(text)
                : Names.isLabel(text.substring(0, at)) && Names.isLabel(text.substring(at + 1));
    }

    /// The name of this group's child on the node.
    public GroupName on(NodeName node) {
        return new GroupName(value + SEPARATOR + node);
    }

    public boolean isChild() {
        return value.indexOf(SEPARATOR) >= 0;
    }

    /// The parent of a child, or else the group itself.
    public GroupName root() {
        return isChild() ? new GroupName(value.substring(0, value.indexOf(SEPARATOR))) : this;
    }

    @Override
    public int compareTo(GroupName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
