package io.fci.core.command;

/// Tells apart the refusals of membership commands that callers handle differently.
public enum MembershipProblem {
    TOKEN_UNKNOWN, TOKEN_EXPIRED, TOKEN_USED, KEY_IN_USE, NOT_ENROLLED,
    /// The node must be demoted first.
    STILL_VOTER,
    /// The request can succeed once the node's demotion has settled.
    UNSETTLED;

    /// The key of the fact.
    public static final String FACT = "problem";

    public String value() {
        return name();
    }

    public boolean matches(Refusal refusal) {
        return value().equals(refusal.facts().get(FACT));
    }
}
