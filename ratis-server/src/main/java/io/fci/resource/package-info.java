/// What it takes to bring one resource online, to keep it under watch and to stop it, on this node.
///
/// Promise: `stop` returns only when nothing of the resource is left, or says that something is. Every effect goes through
/// the hands. Deliberately absent: why a resource runs here, and what else runs in its group.
///
/// ## The daemon only observes systemd
///
/// The daemon uses dbus-java, loaded on first use, to watch the units of groups that its node does not own. It queries
/// an inactive unit once, and again after each signal. It polls an active unit every second, so that a lost signal
/// cannot keep a group blocked.
///
/// - Rejected: stopping a unit that an operator has started. FCI stops only what it runs under a lease.
///
/// ## OCF agents are validated on the owner, just before the start
///
/// An agent that is missing a tool may also fail its `stop` action, which would block the group. After a failed
/// validation there is nothing to stop.
///
/// - Rejected: validating on standbys or at group creation. Some agents check for things that their dependencies
///   provide (`pgsql` checks its data). Others change the machine (`anything` creates directories), which they would do
///   as root on a node that does not own the group.
/// - Cost: one more run of the agent in each failover.
@NullMarked
package io.fci.resource;

import org.jspecify.annotations.NullMarked;
