package io.fci.guard.protocol;

/// In whose name something is done: the node's incarnation, and the epoch under which it owns the group.
public record Claim(long incarnation, String group, long epoch) {
    public Claim {
        NameShape.checkGroup(group);
        if (incarnation <= 0 || epoch <= 0) {
            throw new IllegalArgumentException(
                    "incarnation " + incarnation + " and epoch " + epoch + " must be positive");
        }
    }

    @Override
    public String toString() {
        return "group '" + group + "' epoch " + epoch + " incarnation " + incarnation;
    }
}
