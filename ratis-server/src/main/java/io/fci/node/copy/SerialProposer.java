package io.fci.node.copy;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Has at most one proposal under way, and pauses after one that was not accepted. Thread-safe.
final class SerialProposer {
    static final long RETRY_MILLIS = 50;

    private final Function<Proposal, CompletionStage<Outcome>> log;
    private final LongSupplier now;
    private final Runnable done;
    private volatile long freeAt = Long.MIN_VALUE;

    /// @param now in milliseconds
    SerialProposer(Function<Proposal, CompletionStage<Outcome>> log, LongSupplier now, Runnable done) {
        this.log = log;
        this.now = now;
        this.done = done;
    }

    boolean isFree() {
        return now.getAsLong() >= freeAt;
    }

    void propose(Command command) {
        freeAt = Long.MAX_VALUE;
        log.apply(Proposal.of(command)).whenComplete((outcome, _) -> {
            freeAt = outcome instanceof Outcome.Accepted ? Long.MIN_VALUE : now.getAsLong() + RETRY_MILLIS;
            done.run();
        });
    }

    /// Of the last proposal; false while that is under way.
    boolean wasAccepted() {
        return freeAt == Long.MIN_VALUE;
    }

    boolean awaitsRetry() {
        return freeAt != Long.MAX_VALUE && !isFree();
    }
}
