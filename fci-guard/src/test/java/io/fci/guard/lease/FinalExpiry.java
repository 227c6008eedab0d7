package io.fci.guard.lease;

/// A holder with a suspension limit of 0.
final class FinalExpiry {
    private FinalExpiry() {}

    static Holder at(Holder holder, long now) {
        return holder.isOverdue(now) ? holder.end() : holder;
    }
}
