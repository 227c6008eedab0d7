/// The replicated log: the only importer of Apache Ratis, behind [io.fci.consensus.Journal].
///
/// Promise: an entry is stamped once, by the leader; every replica applies the same bytes; an outcome is given only after
/// this node has applied it; whatever may have reached the log is answered as "maybe done". A replica that cannot go on
/// ends the process instead of standing still.
///
/// Deliberately absent: Ratis reads (an isolated leader answers them from the past), priorities, changes of membership,
/// and any rule about groups or nodes.
///
/// ## A node without its data catches up before it votes
///
/// A node that lost its data or was restored from a copy has forgotten what it acknowledged. Its vote could elect a
/// leader that lacks committed entries. It therefore asks all other nodes whether they have a log, replicates it, and
/// votes only after a barrier entry. FCI detects a restored copy by the file `born`, which contains its own creation
/// time and is recreated every minute.
///
/// The leader may assume that the node still has entries that it sent earlier, and Ratis then retries the same entry
/// forever (RATIS-2523). The node therefore requests a new leader if its barrier does not arrive within 2 s.
///
/// - Rejected: letting an empty node found a cluster by itself. Two could do so. Only `fci init` founds one, under a
///   new ID, and a file-defined cluster needs all nodes for its first start.
///
/// ## The peers detect a restored disk
///
/// Nothing on a restored disk shows the restore. So each voter records the last committed entry that it has seen each
/// other voter store, and members compare their logs after a start and while they have no leader (`LogComparison`). If
/// no running member knew, two histories exist. Members tell them apart by the times of their events, because both
/// sides may have used the same terms and indexes.
///
/// - Rejected: recording acknowledgements in the log. Each record would need another acknowledgement.
/// - Rejected: letting restored voters vote once all voters run. Entries that only they had would be lost silently, and
///   their epochs issued again; a recovery skips those.
/// - Rejected: letting the intact voter win. The others may have run groups under their own history for days.
///
/// ## FCI decides when leadership moves
///
/// - gets no messages from its own guard. Transfers leadership: immediately.
/// - cannot reach a node that the others can reach. Transfers leadership: after 3 s.
/// - owns at least twice as many groups as another voter. Transfers leadership: after 10 s.
///
/// If a quorum reports the leader's own node as silent, the daemon of one acceptor starts an election immediately.
///
/// - Rejected: Raft priorities. A candidate waits for every higher-priority voter, so a dead one slows each election.
/// - Rejected: an election at the first report of silence. One bad link would depose a leader that all others can
///   reach.
/// - Rejected: reassigning groups when a guard stops responding. Only the lease proves that they have stopped.
///
/// ## Stalled replication triggers a reconnect, then an election
///
/// If a peer does not answer a trivial request for 3 s, the node replaces the connection, repeatedly if needed, because
/// TCP retransmissions back off to two minutes. Meanwhile it probes the peer with empty connections, so that it can
/// reconnect as soon as the peer returns.
///
/// A node that has had no contact with the leader for 10 s, while other nodes have, asks that leader to trigger an
/// election. Each unsuccessful attempt doubles the wait, up to 10 minutes.
///
/// - Rejected: an announcement from the returning node. When a network path recovers by itself, no node knows to send
///   one.
///
/// ## Commits are announced at once and recorded later
///
/// A custom appender notifies each follower of a commit immediately, in a heartbeat. The leader writes the commit index
/// to the log four times a second, if it has changed.
///
/// - Rejected: the Ratis record after each commit. It doubles the writes on every disk and delays the next entry.
/// - Rejected: no record at all. A node that starts alone would show the state as of its last snapshot.
/// - Cost: a node that starts alone may not show the last half second of changes, unless its watermark has them.
///
/// ## Raft's timeouts stay below the wait for a lease
///
/// With `vm`, a follower starts an election after 250 to 600 ms, and the leader sends a heartbeat every 125 ms. It
/// sends one every 75 ms while any member has another profile, and to a member that is down.
///
/// - Rejected: a timeout of 1 s, which leaves the detection of a lost leader to the guards. It would save more
///   wake-ups, but the election would begin only after the lease's wait, and so prolong the failover.
@NullMarked
package io.fci.consensus.ratis;

import org.jspecify.annotations.NullMarked;
