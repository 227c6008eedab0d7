package io.fci.core.validate;

/// The times of a node's lease profile, from which the limits of its network and disk follow.
///
/// @param electionMillis the shortest election timeout
public record TimingBudget(String profile, int renewMillis, int leaseMillis, int reactionMillis, long electionMillis) {
    private static final double DAY_MILLIS = 86_400_000;

    /// A shorter pause of the node kills no group, even if it begins just before a renewal. The acceptors' margin for
    /// clock drift is left for the network's latency.
    ///
    /// @param suspends the groups are frozen at expiry, so the lease may return until the acceptors stop waiting
    long survivedPauseMillis(boolean suspends) {
        return (long) leaseMillis + (suspends ? reactionMillis : 0) - renewMillis;
    }

    /// The share of lost renewals at which a path would interrupt the lease once a day, if the lease depended on that
    /// path alone. It does as soon as one of three nodes is down.
    double maxLoss() {
        int consecutiveLosses = leaseMillis / renewMillis - 1;
        return StrictMath.pow(renewMillis / DAY_MILLIS, 1.0 / consecutiveLosses);
    }
}
