package io.fci.sim;

import io.fci.core.state.CopyPosition;
import org.jspecify.annotations.Nullable;

/// One commit of the modelled database. It also stands for the history that ends with it.
final class Commit {
    /// The history of an empty or newly adopted database.
    static final Commit NONE = new Commit(null, CopyPosition.UNKNOWN);

    final CopyPosition position;
    private final @Nullable Commit previous;

    private Commit(@Nullable Commit previous, CopyPosition position) {
        this.previous = previous;
        this.position = position;
    }

    Commit next(long term, long bytes) {
        return new Commit(this, new CopyPosition(term, offset() + bytes));
    }

    long offset() {
        return position.offset();
    }

    /// The part of this history that ends at or before the offset.
    Commit upTo(long offset) {
        var commit = this;
        while (commit.previous != null && commit.offset() > offset) {
            commit = commit.previous;
        }
        return commit;
    }

    boolean contains(Commit other) {
        return upTo(other.offset()) == other;
    }

    boolean isAfter(Commit other) {
        return position.compareTo(other.position) > 0;
    }

    /// The last commit of both histories.
    Commit sharedWith(Commit other) {
        var own = upTo(other.offset());
        var theirs = other.upTo(own.offset());
        while (own != theirs) {
            own = own.upTo(own.offset() - 1);
            theirs = theirs.upTo(own.offset());
        }
        return own;
    }

    @Override
    public String toString() {
        return "commit " + position.term() + "/" + offset();
    }
}
