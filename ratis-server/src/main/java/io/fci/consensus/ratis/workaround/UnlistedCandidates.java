package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.workaround.RatisInternals.Field;
import io.fci.consensus.ratis.workaround.RatisInternals.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/// Votes for a candidate that this node's configuration does not list. Ratis refuses it, so a voter that has missed a
/// promotion could never help to elect the new voter. Raft decides by term and log alone (Ongaro's dissertation, section
/// 4.1). A node that hears a leader still refuses, so that a removed voter cannot disturb the cluster (section 4.2.3).
final class UnlistedCandidates {
    private UnlistedCandidates() {}

    /// @return whether the vote is granted; false for a listed candidate
    static boolean vote(RaftServer.Division division, RequestVoteRequestProto request) {
        var candidate = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
        var state = Field.SERVER_STATE.of(division);
        CompletableFuture<?> following;
        // Ratis votes and appends under this lock.
        synchronized (division) {
            if (division.getInfo().getLifeCycleState() != LifeCycle.State.RUNNING || isListed(division, candidate)
                    || hasLeader(division, candidate) || hasLongerLog(state, request)) {
                return false;
            }
            if (request.getPreVote()) {
                return true;
            }
            long term = division.getInfo().getCurrentTerm();
            var votedFor = Method.VOTED_FOR.call(state);
            if (term > request.getCandidateTerm()
                    || (term == request.getCandidateTerm() && votedFor != null && !votedFor.equals(candidate))) {
                return false;
            }
            following = (CompletableFuture<?>) Method.CHANGE_TO_FOLLOWER.call(division, request.getCandidateTerm(),
                    true, false, "unlisted candidate " + candidate, new AtomicBoolean());
            Method.GRANT_VOTE.call(state, candidate);
            Method.PERSIST_VOTE.call(state);
        }
        following.join();
        return true;
    }

    private static boolean isListed(RaftServer.Division division, RaftPeerId candidate) {
        return division.getRaftConf().getCurrentPeers().stream().anyMatch(peer -> peer.getId().equals(candidate));
    }

    private static boolean hasLeader(RaftServer.Division division, RaftPeerId candidate) {
        return !(Boolean) Method.CHECK_LEADER.call(Method.NEW_VOTE_CONTEXT.call(null, division, null, candidate));
    }

    private static boolean hasLongerLog(Object state, RequestVoteRequestProto request) {
        return Method.LAST_ENTRY.call(state) instanceof TermIndex own
                && own.compareTo(TermIndex.valueOf(request.getCandidateLastEntry())) > 0;
    }
}
