/// What follows from each command: one class per subject, all of them working on a [Turn].
///
/// Promise: a rule changes the state of its turn or refuses; a refused turn is forgotten as a whole.
///
/// Deliberately absent: anybody outside the core who calls a rule; the way in is `Cluster.apply`.
///
/// ## An address conflict does not trigger failover
///
/// A host that answers for the address conflicts with every node. The group therefore waits on its owner, which checks
/// every second whether the address is free.
///
/// - Rejected: trying the next node. Each attempt would take seconds, and the failover budget would be exhausted by the
///   time the address is free.
///
/// ## Prerequisites are checked before a group is proposed
///
/// FCI queries all nodes first and includes their missing prerequisites in the entry that creates the group.
///
/// - Rejected: a state that waits for all nodes to report. It needs one entry per node for each new group, and a timer
///   for nodes that do not respond.
/// - Rejected: a check on the owner before each start. Every failover would wait for what the standbys already know.
/// - Cost: a node that does not respond in time may get a group that it cannot run.
///
/// ## A drained node gets no groups, even if it is the last node
///
/// Some cluster managers assign a group to a paused node without starting it. In FCI, such an owner would need a lease
/// for a group that it may not run.
///
/// ## A group fails back only to a node that has rejoined
///
/// The node must have rejoined after the group reached its current owner. A later reboot would pass that test, so from
/// feature level 4 a group also remembers the node that an operator chose, and the preferred nodes on which it failed.
/// Only the leader evaluates failback windows, because replicas with different time zone data could disagree.
///
/// ## Starting one resource of an offline group brings the group online
///
/// The group's desired state becomes online, and its other resources are kept offline. Some cluster managers instead
/// give an offline group an owner; every rule would have to handle that exception.
///
/// ## No flag overrides a lock
///
/// `fci unlock` records who removed the lock, whereas operators would add a flag out of habit.
///
/// ## Only a resource's settings can be deferred to its next start
///
/// Deferring a change to the set of resources or their dependencies would require two dependency graphs at once.
///
/// ## A group can be renamed only while it is offline
///
/// Nodes track running resources by group name. Renaming them all on the owner would be one more operation that can
/// fail halfway.
///
/// ## A voter is demoted before it is removed
///
/// Leases and the log must count quorums over the same set of nodes. If a node were removed from only one of them, two
/// disjoint quorums could exist. The client therefore demotes a voter, waits until that has settled, and then removes
/// it. Each step is an ordinary request, so an interrupted removal can be repeated.
@NullMarked
package io.fci.core.rules;

import org.jspecify.annotations.NullMarked;
