package io.fci.consensus.ratis.workaround;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/// Feeds one follower as Ratis does, and tells it at once what is committed. Ratis itself says that only with the next entry or the next
/// regular heartbeat, and a node acts on an order only when it has heard it.
final class PromptAppender extends GrpcLogAppender {
    /// Longer than a stalled disk is tolerated.
    private static final int MAX_FLUSH_POLLS = 5_000;

    private final AwaitForSignal signal = new KeptSignal();
    private final Optional<LogRecovery> recovery;
    private final PromptGrpc.Heartbeats heartbeats;
    /// The commit index of the last request from which the follower could learn one. Belongs to the appender's thread.
    private long told = -1;
    /// From a joint configuration until the final one is committed. Belongs to the appender's thread.
    private boolean changing;

    PromptAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower,
            Optional<LogRecovery> recovery, PromptGrpc.Heartbeats heartbeats) {
        super(server, leader, follower);
        this.heartbeats = heartbeats;
        this.recovery = recovery;
        this.changing = !server.getRaftConf().getPreviousPeers().isEmpty();
    }

    @Override
    public GrpcServicesImpl getServerRpc() {
        return SafeTransport.of(getServer().getRaftServer()).grpc();
    }

    /// Ratis does not go back behind a follower's match index, so on an idle log a follower that lost acknowledged
    /// entries would never get them again (RATIS-2523).
    @Override
    protected long getNextIndexForInconsistency(long requestFirstIndex, long replyNextIndex) {
        return Math.min(replyNextIndex, super.getNextIndexForInconsistency(requestFirstIndex, replyNextIndex));
    }

    /// Ratis's own formula, with another interval.
    @Override
    public long getHeartbeatWaitTimeMs() {
        long usual = super.getHeartbeatWaitTimeMs();
        var follower = getFollower();
        return heartbeats.maxInterval(follower.getId()).map(Duration::toMillis)
                .map(interval -> Math.min(usual, Math.max(interval - follower.getLastRpcResponseTime().elapsedTimeMs(),
                        interval / 2 - follower.getLastHeartbeatSendTime().elapsedTimeMs())))
                .orElse(usual);
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return signal;
    }

    /// Ratis asks for a request after each commit and each reply, for as long as the follower's commit index is behind.
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        // A heartbeat that may overtake entries names no previous one, and a follower takes no commit index from it.
        boolean owed = getRaftLog().getLastCommittedIndex() > told && !hasAppendEntries() && !hasPendingDataRequests();
        var request = super.newAppendEntriesRequest(callId, heartbeat || owed);
        if (request != null && request.getEntriesCount() > 0 && isChanging()) {
            awaitFlush(request.getEntriesList().getLast().getIndex());
        }
        if (request != null && request.getLeaderCommit() > told) {
            // The leader's own copy counted for this commit.
            var committed = getRaftLog().getTermIndex(request.getLeaderCommit());
            if (committed != null) {
                recovery.ifPresent(log -> log.acknowledge(committed.getTerm(), committed.getIndex()));
            }
        }
        if (request != null && (owed || request.getEntriesCount() > 0)) {
            told = request.getLeaderCommit();
        }
        return request;
    }

    private boolean isChanging() {
        var configuration = getServer().getRaftConf();
        changing = !configuration.getPreviousPeers().isEmpty()
                || (changing && configuration.getLogEntryIndex() > getRaftLog().getLastCommittedIndex());
        return changing;
    }

    /// A voter that is being removed cannot become leader, and its vote may still be needed. If a crash left it with a
    /// longer log than the leader's, it would refuse that vote for ever. So during a change the leader writes first.
    private void awaitFlush(long index) {
        for (int poll = 0; poll < MAX_FLUSH_POLLS && getRaftLog().getFlushIndex() < index && isRunning(); poll++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
