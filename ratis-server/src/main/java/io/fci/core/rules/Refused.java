package io.fci.core.rules;

import io.fci.core.command.Refusal;
import io.fci.core.command.Remedy;
import io.fci.core.state.Feature;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;

/// Leaves a rule early with a refusal. Caught in [Cluster], never seen outside the core: there a refusal is a value.
public final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;
    private final Remedy remedy;

    Refused(Refusal refusal) {
        this(refusal, Remedy.NONE);
    }

    private Refused(Refusal refusal, Remedy remedy) {
        super(refusal.message(), null, false, false);
        this.refusal = refusal;
        this.remedy = remedy;
    }

    Refused suggesting(Remedy next) {
        return new Refused(refusal, next);
    }

    /// The refusal at the state's feature level. A remedy of `none` tells a client not to guess from the message, as
    /// it must for earlier releases.
    public Refusal refusal(State state) {
        boolean ambiguous = refusal.reason() == Refusal.Reason.WOULD_DISRUPT
                || refusal.reason() == Refusal.Reason.OPERATION_IN_PROGRESS
                || refusal.reason() == Refusal.Reason.NODE_NOT_ELIGIBLE;
        return ambiguous && Feature.REMEDY_FACTS.isIn(state)
                ? new Refusal(refusal.reason(), refusal.message(),
                        Sorted.with(refusal.facts(), Remedy.FACT, remedy.value()))
                : refusal;
    }

    public static Refused because(Refusal.Reason reason, String message, String... facts) {
        return new Refused(Refusal.of(reason, message, facts));
    }

    public Refusal refusal() {
        return refusal;
    }
}
