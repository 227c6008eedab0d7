/// Names of groups, answered authoritatively by every node from what it has applied: a client finds a service as long as
/// one node runs, and a takeover never waits for somebody else's name server.
///
/// Promise: a name is there as long as its group is, and has addresses from the first time that a node gets the group; every node
/// that applied the same says the same; whatever bytes arrive, the answer is one DNS message of bounded size or none.
///
/// Deliberately absent: recursion, zone transfer, dynamic update, signatures, a cache, names outside the node's zone.
@NullMarked
package io.fci.dns.server;

import org.jspecify.annotations.NullMarked;
