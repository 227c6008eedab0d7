package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import io.fci.consensus.ratis.workaround.RatisInternals.Method;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.ProtoUtils;

/// Makes a follower's acknowledgement mean what Raft requires: the entries are on disk, and were appended in the
/// leader's term. Ratis breaks this in three ways.
///
/// - It checks the term under its lock and appends outside of it, so a vote or another leader's request fits between.
/// - It acknowledges a repeated entry from its cache, possibly before the flush.
/// - After a truncation it takes the flush of a removed entry for the flush of the replacement.
///
/// Votes do not wait for the append lock, and an ordinary append waits for nothing but its own flush.
final class SafeAppends {
    /// Ratis has no notification for a flush. Only the two exceptional cases above poll.
    private static final Executor NEXT_POLL = CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS);
    private static final int MAX_POLLS = 10_000;

    private final RaftServer server;
    private final Optional<LogRecovery> recovery;
    private final ApplyBacklog backlog = new ApplyBacklog();

    // Guarded by this.
    /// Completes when all queued truncations have run. Until then the flush index may refer to removed entries.
    private CompletableFuture<?> truncations = CompletableFuture.completedFuture(null);
    private long syncedTerm;
    /// No append of an earlier term is in progress, or will be accepted.
    private volatile long heartbeatTerm;

    SafeAppends(RaftServer server, Optional<LogRecovery> recovery) {
        this.server = server;
        this.recovery = recovery;
    }

    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto received) throws IOException {
        var request = withProvenCommit(received);
        // Throws for a leader of another era, whose term means nothing here.
        var division = division(request.getServerRequest());
        if (request.getEntriesCount() == 0) {
            var reply = request.getLeaderTerm() > heartbeatTerm
                    ? firstHeartbeat(request)
                    : server.appendEntriesAsync(request);
            // Ratis may report a commit index that is not flushed here. Peers would take a power loss for a restore.
            return reply.thenApply(answer -> answer.toBuilder().setFollowerCommit(
                    Math.min(answer.getFollowerCommit(), division.getRaftLog().getLastCommittedIndex())).build());
        }
        backlog.awaitRoom(division);
        return append(division, request);
    }

    /// Without a previous entry, Ratis takes the logs to match at index 0. A follower with the uncommitted first entry
    /// of an earlier leader would commit it, and then refuse its replacement and every later entry.
    private static AppendEntriesRequestProto withProvenCommit(AppendEntriesRequestProto request) {
        long matched = request.getEntriesCount() == 0
                ? RaftLog.INVALID_LOG_INDEX
                : request.getEntriesList().getLast().getIndex();
        return request.hasPreviousLog() || request.getLeaderCommit() <= matched
                ? request
                : request.toBuilder().setLeaderCommit(matched).build();
    }

    /// A heartbeat commits entries, which the previous leader's append could still replace.
    private synchronized CompletableFuture<AppendEntriesReplyProto> firstHeartbeat(AppendEntriesRequestProto request)
            throws IOException {
        var reply = server.appendEntriesAsync(request);
        heartbeatTerm = Math.max(heartbeatTerm, request.getLeaderTerm());
        return reply;
    }

    private synchronized CompletableFuture<AppendEntriesReplyProto> append(Division division,
            AppendEntriesRequestProto request) throws IOException {
        long nextIndex = division.getRaftLog().getNextIndex();
        var reply = server.appendEntriesAsync(request);
        if (request.getEntries(0).getIndex() < nextIndex) {
            truncations = CompletableFuture.allOf(truncations, reply.handle((_, _) -> null));
        }
        if (division.getRaftLog().getNextIndex() > nextIndex) {
            backlog.add(request.getEntriesList().getLast().getIndex(), request.getSerializedSize());
        }
        long term;
        // Ratis decides a vote under this lock: either the vote has raised the term, or it will see the new entries.
        synchronized (division) {
            term = division.getInfo().getCurrentTerm();
        }
        if (term > request.getLeaderTerm()) {
            return reply.thenApply(answer -> notLeader(answer, term));
        }
        if (term > syncedTerm) {
            // Runs while the log worker flushes the entries.
            SafeVotes.syncTermAndVote(division);
            syncedTerm = term;
        }
        var pending = truncations;
        return reply.thenCompose(answer -> answer.getResult() == AppendResult.SUCCESS
                ? pending.thenCompose(_ -> whenFlushed(division, request, answer))
                : reply);
    }

    private CompletableFuture<AppendEntriesReplyProto> whenFlushed(Division division,
            AppendEntriesRequestProto request, AppendEntriesReplyProto answer) {
        var flushed = new CompletableFuture<Void>();
        pollFlush(division, request, flushed, MAX_POLLS);
        return flushed.thenApply(_ -> {
            long term = division.getInfo().getCurrentTerm();
            if (term > request.getLeaderTerm()) {
                // A later leader may have replaced the entries in the meantime.
                return notLeader(answer, term);
            }
            var last = request.getEntriesList().getLast();
            recovery.ifPresent(log -> log.acknowledge(last.getTerm(), last.getIndex()));
            return answer;
        });
    }

    private static void pollFlush(Division division, AppendEntriesRequestProto request, CompletableFuture<Void> done,
            int pollsLeft) {
        long index = request.getEntriesList().getLast().getIndex();
        if (division.getRaftLog().getFlushIndex() >= index
                || division.getInfo().getCurrentTerm() > request.getLeaderTerm()) {
            done.complete(null);
        } else if (pollsLeft == 0) {
            done.completeExceptionally(new IOException("timed out waiting for the flush of log entry " + index));
        } else {
            NEXT_POLL.execute(() -> pollFlush(division, request, done, pollsLeft - 1));
        }
    }

    private static AppendEntriesReplyProto notLeader(AppendEntriesReplyProto answer, long term) {
        return answer.toBuilder().setResult(AppendResult.NOT_LEADER).setTerm(term)
                .setMatchIndex(RaftLog.INVALID_LOG_INDEX)
                .setServerReply(answer.getServerReply().toBuilder().setSuccess(false)).build();
    }

    synchronized InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        try {
            return installChunk(request);
        } finally {
            restartBlockedTimer(division(request.getServerRequest()));
        }
    }

    /// A follower starts no election while Ratis counts a request as outstanding. Ratis never stops counting a stale
    /// chunk, or an append that a snapshot has dropped. If that follower had the longest log, no node could lead.
    private static void restartBlockedTimer(Division division) {
        synchronized (division) {
            var info = division.getInfo();
            if (info.isAlive() && info.getRoleInfoProto().getFollowerInfo().getOutstandingOp() != 0) {
                Method.CHANGE_TO_FOLLOWER.call(division, info.getCurrentTerm(), true, false, "snapshot",
                        new AtomicBoolean());
            }
        }
    }

    private InstallSnapshotReplyProto installChunk(InstallSnapshotRequestProto request) throws IOException {
        var reply = server.installSnapshot(request);
        var chunk = request.getSnapshotChunk();
        if (reply.getResult() != InstallSnapshotResult.SUCCESS) {
            return reply;
        }
        var storage = division(request.getServerRequest()).getRaftStorage().getStorageDir();
        if (chunk.getRequestIndex() == 0) {
            SnapshotDirectory.removeAbandoned(storage.getTmpDir().toPath(), chunk.getRequestId());
        }
        if (chunk.getDone()) {
            // Ratis has dropped its queued writes without completing their futures.
            truncations = CompletableFuture.completedFuture(null);
            DurableFiles.syncDirectory(storage.getRoot().toPath());
            recovery.ifPresent(log -> log.acknowledge(chunk.getTermIndex().getTerm(), chunk.getTermIndex().getIndex()));
        }
        return reply;
    }

    /// Unlike an election timeout, a forced election would not wait for an append that is in progress.
    synchronized StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return server.startLeaderElection(request);
    }

    private Division division(RaftRpcRequestProto request) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(request.getRaftGroupId()));
    }
}
