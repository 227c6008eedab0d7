package io.fci.core.state;

import java.util.List;

/// Data that belonged to a replicated group which no longer exists, or to a cluster whose standbys are reused.
///
/// @param lineage equal for all copies of one database
/// @param end with the term 0 if it is unknown
/// @param forks where the latest earlier terms ended; empty if the engine keeps no such history
/// @param wasPrimary its server last ran as a primary outside FCI
public record FormerData(String lineage, CopyPosition end, List<CopyPosition> forks, boolean wasPrimary) {
    public static final int MAX_FORKS = 32;

    public FormerData {
        forks = List.copyOf(forks);
    }

    public FormerData(String lineage, CopyPosition end, List<CopyPosition> forks) {
        this(lineage, end, forks, false);
    }

    /// Outside FCI, two servers can write under the same term.
    private boolean hasDivergedFrom(FormerData other) {
        boolean twoWriters = other.wasPrimary && other.end.term() == end.term() && !other.end.equals(end);
        return twoWriters || other.forks.stream()
                .anyMatch(fork -> !forks.isEmpty() && fork.term() >= forks.getFirst().term() && !forks.contains(fork));
    }

    /// Whether this provably has all that the other has.
    public boolean contains(FormerData other) {
        long term = other.end.term();
        if (!lineage.equals(other.lineage) || term == 0 || end.compareTo(other.end) < 0 || hasDivergedFrom(other)) {
            return false;
        }
        return term == end.term() || forks.isEmpty()
                || forks.stream().anyMatch(fork -> fork.term() == term && other.end.offset() <= fork.offset());
    }
}
