/// What a node tells its copy of replicated data to do, and what it proposes from the status of that copy.
///
/// `InSyncSetPropertyTest` checks these rules with a toy database and without leases, and checks that breaking them
/// loses a write. The simulator does the same in whole clusters (`./scripts/dev sim --replication`).
///
/// - R1: A commit returns only when all copies of the set, joining or in sync, have flushed it.
/// - R2: Only an in-sync copy gets the group. It is promoted only if its run and its data ID are those in the log.
/// - R3: The log changes first, and the server then waits for exactly the log's set. Only a promoted owner changes it.
/// - R4: A copy is confirmed when it has flushed a position that was read after the set came into force.
/// - R5: Members are data IDs, not nodes. A copy loses its ID before its data is changed by a rewind or a clone.
/// - R6: Every copy starts as a standby without an upstream. A restarted primary needs a new epoch.
/// - R7: A new primary is online only after one commit of its own has returned.
/// - R8: The set never shrinks below `min_copies`.
/// - R9: A copy is rewound or cloned only from the promoted primary of the newest epoch.
/// - R10: No copy is promoted below the acknowledged commit that the log has recorded. This matters only if a disk has
///   returned to an earlier state.
///
/// The promoted copy is in the old primary's set and never acknowledges to it again, so the old primary completes no
/// commit.
///
/// Asynchronous groups have members instead of a set: see `MemberOffers`, `MemberPlanner` and `MemberRules`.
/// `StaleCopyPropertyTest` checks them with the same toy database.
///
/// ## Tested incidents
///
/// `DatabaseIncidentsIT` replays these reports from users of other cluster managers, by these numbers.
///
/// 1. Only a stale copy returns:
///    [CloudNativePG 1688](https://github.com/cloudnative-pg/cloudnative-pg/issues/1688)
/// 2. All nodes restart with unequal WAL:
///    [PAF 225](https://github.com/ClusterLabs/PAF/issues/225)
/// 3. The old primary resumes during the election:
///    [pgconsul 199](https://github.com/yandex/pgconsul/pull/199)
/// 4. The primary is cut off with a local client:
///    [CloudNativePG 7407](https://github.com/cloudnative-pg/cloudnative-pg/issues/7407)
/// 5. The primary restarts while a commit waits:
///    [stolon 514](https://github.com/sorintlab/stolon/pull/514)
/// 6. A waiting commit is cancelled:
///    [Patroni 1414](https://github.com/patroni/patroni/pull/1414)
/// 7. Each new primary is killed in turn:
///    [Bin Wang's tests](https://www.binwang.me/2024-12-02-PostgreSQL-High-Availability-Solutions-Part-1.html)
/// 8. A wiped standby is still listed:
///    [Kafka KIP-903](https://kafka-options-explorer.conduktor.io/kip/903)
/// 9. The primary returns empty:
///    [KubeBlocks 10753](https://github.com/apecloud/kubeblocks/issues/10753)
/// 10. The primary dies during a clone:
///     [stolon 917](https://github.com/sorintlab/stolon/issues/917)
/// 11. The synchronous standbys are reset by hand:
///     [Patroni 2877](https://github.com/patroni/patroni/pull/2877)
/// 12. Two standbys are promoted in turn:
///     [Patroni 1251](https://github.com/patroni/patroni/issues/1251)
/// 13. A rejoin precedes the new primary's checkpoint:
///     [Patroni 2073](https://github.com/patroni/patroni/issues/2073)
/// 14. A standby stays away beyond the WAL limit:
///     [Patroni 3641](https://github.com/patroni/patroni/issues/3641)
/// 15. A standby dies while it joins:
///     [Patroni 3468](https://github.com/patroni/patroni/issues/3468)
/// 16. `archive_command` hangs during a move:
///     [Patroni 1905](https://github.com/patroni/patroni/issues/1905)
/// 17. The target of a move has a replay backlog:
///     [CloudNativePG 11110](https://github.com/cloudnative-pg/cloudnative-pg/issues/11110)
@NullMarked
package io.fci.core.replication;

import org.jspecify.annotations.NullMarked;
