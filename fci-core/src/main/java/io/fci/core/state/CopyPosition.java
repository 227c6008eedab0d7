package io.fci.core.state;

/// How much of the service's log a copy has. Each primary begins a higher term.
public record CopyPosition(long term, long offset) implements Comparable<CopyPosition> {
    public static final CopyPosition UNKNOWN = new CopyPosition(0, 0);

    @Override
    public int compareTo(CopyPosition other) {
        return term != other.term ? Long.compare(term, other.term) : Long.compare(offset, other.offset);
    }
}
