package io.fci.core.state;

import java.util.SortedSet;

/// The wanted voters, which the leader reaches one node at a time.
///
/// @param deadline the cluster time after which the leader begins no further step
/// @param reversals how many steps were taken back
public record VoterChange(SortedSet<NodeName> target, long operation, long deadline, int reversals) {
    public VoterChange {
        target = Sorted.copyOf(target);
    }
}
