/// The guard: a small process that keeps its node's lease, remembers what it acknowledged of other nodes, and is the only
/// one that touches the machine.
///
/// Promise: when the lease ends, everything that was done under it ends, within the reaction time of the profile, or the
/// node fences itself. Two threads matter: `lease` (datagrams, clock, deadline; never waits for anything the hands do)
/// and `hands` (undoes). The guard decides nothing about groups.
///
/// Deliberately absent: adoption of anything across a guard's life. A guard's death is the end of its incarnation, and a
/// new guard begins by ending what it finds.
///
/// ## Each peer has its own socket
///
/// The guard receives on one connected socket per peer, so a flood from one address fills only one queue. Unknown
/// senders share one more socket with a minimal queue. The guard also sends through that socket, because a connected
/// socket would receive every "port unreachable" error, including forged ones.
///
/// In a flood of 31,000 to 50,000 datagrams per second from a peer's address, with profile `lan` on two busy CPUs,
/// every renewal completed with at least 247 of the lease's 300 ms left.
///
/// - Rejected: a single socket with a read limit per loop iteration. A flood would fill the queue that all peers share.
/// - Rejected: a packet filter. It is one more thing to load and document.
/// - Rejected: a thread per peer. The lease state belongs to a single thread.
///
/// ## The watchdog is fed only while the lease is fresh
///
/// The guard feeds the watchdog while a quorum has acknowledged a renewal that is at most one interval old, or while
/// the node holds nothing. If the guard dies, the device keeps counting, and the next guard rearms it after verifying
/// the cleanup. On a graceful shutdown, a driver that cannot be disarmed (`nowayout`) gets its longest timeout.
///
/// - Rejected: feeding from a timer. That proves only that the timer runs.
/// - Rejected: a process that stays behind to feed it. Nothing would check whether it still should.
/// - Cost: a partitioned node does not feed the watchdog until its cleanup is verified.
///
/// ## The launcher polls its deadline
///
/// bash has no timer on the boot clock, so the launcher of a node with groups wakes every 30 ms to notice a suspend or
/// a freeze.
///
/// - Rejected: another program that provides such a timer. Without the polling, the launcher used 0.46% of a CPU
///   instead of 0.77% (one run each), which does not justify one more process that safety depends on.
///
/// ## The guard takes real-time priority late in its startup
///
/// It does so before it can hold a lease. With a watchdog it starts at real-time priority, because the previous guard's
/// watchdog may still be counting.
///
/// - Rejected: always starting at real-time priority. The guard would monopolise two CPUs for a second.
///
/// ## There is no standby guard
///
/// A second guard would use 75 MB on every node, and a takeover needs nothing from the failed node.
///
/// ## The guard starts its 128 worker threads in advance
///
/// - Rejected: starting them on demand. A service that forks without limit could leave no threads available.
/// - Cost: the memory for their stacks.
package io.fci.guard;
