package io.fci.core.state;

import java.util.List;

/// Data that belonged to a replicated group which no longer exists.
///
/// @param lineage equal for all copies of one database
/// @param end with the term 0 if it is unknown
/// @param forks where the latest earlier terms ended; empty if the engine keeps no such history
public record FormerData(String lineage, CopyPosition end, List<CopyPosition> forks) {
    public static final int MAX_FORKS = 32;

    public FormerData {
        forks = List.copyOf(forks);
    }

    /// Whether this provably has all that the other has.
    public boolean contains(FormerData other) {
        long term = other.end.term();
        if (!lineage.equals(other.lineage) || term == 0 || end.compareTo(other.end) < 0) {
            return false;
        }
        return term == end.term() || forks.isEmpty()
                || forks.stream().anyMatch(fork -> fork.term() == term && other.end.offset() <= fork.offset());
    }
}
