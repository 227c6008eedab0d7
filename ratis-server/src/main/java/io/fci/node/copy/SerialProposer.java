package io.fci.node.copy;

import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import java.util.function.LongSupplier;

/// Has at most one proposal under way, and pauses after one that was not accepted. Thread-safe.
final class SerialProposer {
    static final long RETRY_MILLIS = 50;

    private final Journal journal;
    private final LongSupplier now;
    private final Runnable done;
    private volatile long freeAt = Long.MIN_VALUE;

    /// @param now in milliseconds
    SerialProposer(Journal journal, LongSupplier now, Runnable done) {
        this.journal = journal;
        this.now = now;
        this.done = done;
    }

    boolean isFree() {
        return now.getAsLong() >= freeAt;
    }

    void propose(Command command) {
        freeAt = Long.MAX_VALUE;
        journal.propose(Proposal.of(command)).whenComplete((outcome, _) -> {
            freeAt = outcome instanceof Outcome.Accepted ? Long.MIN_VALUE : now.getAsLong() + RETRY_MILLIS;
            done.run();
        });
    }

    boolean awaitsRetry() {
        return freeAt != Long.MAX_VALUE && !isFree();
    }
}
