/// The way of a proposal from a follower to the leader: one stream per pair of nodes, one hop, no retries.
///
/// Promise: an answer says whether the proposal was decided, was certainly not appended, or may have been. Deliberately
/// absent: Ratis, who leads, and what is done with the answer.
///
/// ## Non-voters stream the log
///
/// A non-voter runs no Raft and does not listen on the Raft port. It streams a snapshot and then the committed entries
/// from the API port of any voter, and applies them as a voter does. It sends its proposals and barriers to the leader,
/// so its reads are as consistent as a voter's.
///
/// The stream has four heartbeats per election timeout, and each names the leader. A non-voter switches its source when
/// that fails, is silent for one election timeout, or has had no leader or lagged behind it for half of one. The leader
/// asks each non-voter twice a second whether it follows the log, and gives no groups to one that does not.
@NullMarked
package io.fci.consensus.ratis.transport;

import org.jspecify.annotations.NullMarked;
