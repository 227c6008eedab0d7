/// Explores the lease of one holder, `a`, while the members and voters change.
///
/// Every guard is the product's [io.fci.guard.lease.LeaseKeeper], every roster comes from
/// [io.fci.core.liveness.LeaseRoster], and [io.fci.core.Cluster] decides every log entry. The network, the clocks, the
/// daemons and Raft's own configuration are modelled.
///
/// The other nodes are acceptors only, and report each voter version at once: their own leases could only delay a change.
/// Clocks run at the same rate, and renewals arrive within their tick or never. The parent package covers drift, late
/// renewals and groups.
///
/// Each guard can get any past roster at any time, and reports and evidence can be committed arbitrarily late. It
/// checks three properties:
///
/// - **One owner.** The log never ends an incarnation while its lease is valid.
/// - **Lease kept.** No change costs a healthy holder its lease, even if it cannot reach some nodes.
/// - **Can settle.** Machines fail, acceptors suspect *a* wrongly, and its daemon goes stale. While Raft has a quorum,
///   there is still a way to a settled state. That way may need an operator to revoke the lease or ask for the previous
///   voters.
///
/// `MembershipRule` splits L1 to L12 into 20 parts. With any one of them disabled, the search prints a counter-example:
/// 13 give two owners, 3 cost a healthy lease, and 4 leave no way to settle.
///
/// This search does not cover the leases of the other nodes, clock drift, keys, recovery, or a replaced voter that
/// keeps answering. A change of Raft's own configuration is one step.
@NullMarked
package io.fci.explore.membership;

import org.jspecify.annotations.NullMarked;
