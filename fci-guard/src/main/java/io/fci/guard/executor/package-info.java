/// Changes the machine for the groups that this node owns, and stops them again.
///
/// Every step that starts, adds, announces or signals something runs through
/// [io.fci.guard.executor.ownership.Authorization]; `AuthorizationRuleTest` checks that. Steps that only kill or remove
/// are in [io.fci.guard.executor.ownership.StopSteps]. Work that blocks runs on workers and a bounded pool, and the
/// lease thread never waits for it.
///
/// The lease itself is kept elsewhere. [io.fci.guard.executor.ownership.LeaseGrant] is all that is known of it here.
package io.fci.guard.executor;
