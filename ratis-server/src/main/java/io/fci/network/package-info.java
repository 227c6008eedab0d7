/// The networks that this machine is attached to.
///
/// ## After a planned move, the conflict check runs once the address is up
///
/// This is safe because the previous owner has just proved that it removed the address.
///
/// - Rejected: checking from the target while the previous owner still has the address. Only the MAC address would
///   distinguish that owner's replies from another host's, and that is no proof.
///
/// ## Other nodes' observations of an address only cause a warning
///
/// A node that sees a different MAC address may itself be wrong. The nodes send ordinary neighbour requests, because a
/// host that is probing for the address would take another probe as a competing claim.
///
/// ## Client connection lists bypass the log
///
/// Nodes exchange them directly, because old lists are useless.
///
/// ## Losing a network is not a resource failure
///
/// The group moves to a node that can reach the network, or stays if there is none. Counting a failure would restart
/// healthy resources on one node after another until every budget is exhausted.
///
/// ## Address eligibility is computed, not stored
///
/// Whether a node can host an address depends on the node and on its current networks.
///
/// ## Announcements and routes give way to a failover
///
/// While a node starts dozens of resources, all but the first two announcements of an address wait for up to 5 s.
/// Routes are added after their address and removed before it. At lease expiry the address goes first, so that its
/// routes cannot delay that.
@NullMarked
package io.fci.network;

import org.jspecify.annotations.NullMarked;
