/// Tells another name server where instances are (RFC 2136), for sites that have one and do not want to delegate.
///
/// Promise: an owner that is over never overwrites what a later one published, and nothing is touched that this cluster did not
/// put there: beside each name stands a marker with the cluster, the group and the epoch, and every update is made only if
/// the marker is as it was read. No group waits for a name server and none fails because of one. Deliberately absent: answers
/// to queries, which are the nodes' own.
///
/// ## The owner publishes the name
///
/// The owner is the first to know that the name is online, and its epoch identifies stale updates. The epoch is stored
/// in a separate TXT record. Each update has that record as a prerequisite, which the server checks atomically (RFC
/// 2136, 3.2).
///
/// - Rejected: publishing from the leader, which learns of the change later.
/// - Rejected: a TXT record at the name itself. The name may have TXT records of its own.
///
/// ## Every node removes the names of a deleted group
///
/// A deleted group has no owner, and the removal is conditional and idempotent. Each node keeps the names in a file.
///
/// - Rejected: a list of pending removals in the log. Some node would have to acknowledge it for a server that may
///   never return.
///
/// ## Reverse zones are discovered, not configured
///
/// A configured list would have to be kept identical on all nodes.
@NullMarked
package io.fci.dns.update;

import org.jspecify.annotations.NullMarked;
