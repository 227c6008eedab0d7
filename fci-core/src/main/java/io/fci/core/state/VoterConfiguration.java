package io.fci.core.state;

import java.util.SortedSet;

/// The progress of the last change of the voters. The nodes themselves record whether they vote.
///
/// @param version the revision of that change; 0 in a new or recovered cluster
/// @param previous the voters before it; empty once it has settled
/// @param raftVersion the last version that Raft's own configuration was reported to equal
/// @param changedAt the cluster time of the change
public record VoterConfiguration(long version, SortedSet<NodeName> previous, long raftVersion, long changedAt) {
    public static final VoterConfiguration INITIAL = new VoterConfiguration(0, Sorted.emptySet(), 0, 0);

    public VoterConfiguration {
        previous = Sorted.copyOf(previous);
    }

    public boolean raftFollows() {
        return raftVersion == version;
    }
}
