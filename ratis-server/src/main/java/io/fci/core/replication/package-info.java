/// What a node tells its copy of replicated data to do, and what it proposes from the status of that copy.
///
/// `InSyncSetPropertyTest` checks these rules with a toy database and without leases, and checks that breaking them
/// loses a write.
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
///
/// The promoted copy is in the old primary's set and never acknowledges to it again, so the old primary completes no
/// commit.
@NullMarked
package io.fci.core.replication;

import org.jspecify.annotations.NullMarked;
