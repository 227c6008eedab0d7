package io.fci.guard.protocol;

/// What the log says of one node's lease, as far as the daemon has applied it: every incarnation below this one is over,
/// and this one itself when `over` is true. 0: the node never had one.
public record Standing(String node, long incarnation, boolean over) {
    public Standing {
        NameShape.check("node", node);
        if (incarnation < 0) {
            throw new IllegalArgumentException("incarnation " + incarnation + " is negative");
        }
    }
}
