/// The machine as the guard changes it: processes of groups in places that can be emptied by one write, and addresses.
///
/// Before the addresses stands the gate, by which the kernel holds their traffic back when a guard does not speak.
///
/// Promise: everything that a guard put on a machine can be found again and removed by a guard that remembers nothing. Two
/// implementations: the kernel's (cgroups, netlink) and one that needs no privilege (process groups, no addresses).
///
/// Deliberately absent: whether anything may be done. Leases, incarnations and released epochs are checked by the callers.
///
/// ## A renewal can extend the gate but not open it
///
/// The guard renews the gate with a loopback packet to 127.70.67.73, IP protocol 253. A gate rule resets the timeout if
/// the gate is open, and drops the packet if it has closed. A late renewal therefore cannot reopen the gate. Only the
/// first opening changes the ruleset, and the guard checks the clock afterwards.
///
/// The gate uses two nftables tables, because IP hooks do not see ARP, and ARP hooks do not see raw frames.
///
/// - Rejected: an nftables transaction per renewal. An audit daemon logs each one, and each restarts any ruleset
///   listing in progress: with 100,000 elements in another table, `nft list ruleset` printed nothing in 20 s, against
///   0.5 s with packets. The guard falls back to transactions where the packets are blocked, and logs that.
/// - Rejected: adding the set element again. That does not reset its timer.
/// - Rejected: always deleting and adding the element. That would reopen the gate after a freeze.
/// - Rejected: comparing with a deadline in a rule. nftables knows only the wall clock.
/// - Rejected: starting a process per renewal. It takes 8 to 19 ms instead of 16 µs.
/// - Rejected: one element per address. The lease belongs to the node.
///
/// ## A probe port belongs to its virtual IP
///
/// The guard listens, so the port outlives the daemon and closes when the guard dies. Every removal of the address
/// closes it first, so a stop, a kill, a handover and a suspension need no step of their own.
///
/// - Rejected: a process per port. It would delay each takeover, and the kernel accepts connections for a frozen one.
/// - Rejected: one listener on the wildcard address. It would answer on the virtual IPs of other groups.
///
/// ## Virtual IPs are host addresses with an FCI marker
///
/// With its network's prefix, an address would be a primary or secondary address of that network, and the kernel would
/// remove or keep it together with another address. IPv6 addresses are added as deprecated (not "preferred"), so that
/// the node's own connections do not use a source address that moves.
///
/// - Rejected: address labels as the marker. They are IPv4-only and limited to 15 characters.
/// - Rejected: the kernel's duplicate address detection. It leaves an IPv6 address unusable for a second.
package io.fci.guard.host;
