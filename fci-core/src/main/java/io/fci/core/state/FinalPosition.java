package io.fci.core.state;

/// Where an asynchronous primary stopped when it was demoted. A copy that has reached it has every acknowledged write.
public record FinalPosition(CopyPosition position, Persistence persistence) {
    private static final long UNKNOWN_OFFSET = Long.MAX_VALUE;

    /// Whether the demoted copy still has its data after a restart. The names are stored.
    public enum Persistence {
        NONE,
        /// Only if it could save its data. Its offset shows whether it did.
        AT_STOP,
        ALWAYS
    }

    /// Of a server that still writes, or that was killed.
    public static FinalPosition unknown(long term, Persistence persistence) {
        return new FinalPosition(new CopyPosition(term, UNKNOWN_OFFSET), persistence);
    }

    public boolean isKnown() {
        return position.offset() != UNKNOWN_OFFSET;
    }

    public boolean isReachedBy(CopyReport.Offer offer) {
        return offer.position().compareTo(position) >= 0;
    }
}
