package io.fci.consensus.ratis.workaround;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.apache.ratis.util.Timestamp;

/// Sends a candidate's vote requests, and ends those that would only prolong the election. Thread-safe.
///
/// A round of Ratis that lacks a quorum ends only when every request has ended, or after an election timeout. A crashed
/// leader never answers, so each of these would cost that timeout:
///
/// - A refused or split vote.
/// - A request over a connection that broke unnoticed, for example in the peer's last reboot.
/// - A candidate's vote for a rival, because Ratis replies only after the candidate's own round.
///
/// To Raft, an abandoned request is a lost message and a repeated one is a duplicate.
final class VoteRequests {
    /// Ratis has no notification for the end of a candidacy.
    private static final long POLL_MILLIS = 5;

    private final List<Suspicion> suspicions = new CopyOnWriteArrayList<>();
    private final Map<RaftPeerId, Timestamp> lastReplies = new ConcurrentHashMap<>();

    /// Requests to `peer` are abandoned after `timeout`, if another voter has answered.
    record Suspicion(RaftPeerId peer, Duration timeout) {}

    /// Also applies to requests that are in progress.
    void add(Suspicion suspicion) {
        suspicions.add(suspicion);
    }

    void remove(Suspicion suspicion) {
        suspicions.remove(suspicion);
    }

    /// Blocks for at most two request timeouts of the transport.
    RequestVoteReplyProto send(RaftServer.Division division, RequestVoteRequestProto request, RaftServerRpc transport)
            throws IOException {
        var peer = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        boolean campaigning = division.getInfo().isCandidate();
        var call = new FutureTask<>(() -> sendWithRetry(division, peer, request, transport));
        var sent = Timestamp.currentTime();
        // A virtual thread would wait behind those of the groups, which are busiest in a failover.
        Thread.ofPlatform().daemon().name("raft-vote-" + peer).start(call);
        try {
            for (long waitedMillis = POLL_MILLIS;; waitedMillis += POLL_MILLIS) {
                try {
                    var reply = call.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                    lastReplies.put(peer, Timestamp.currentTime());
                    return reply;
                } catch (TimeoutException e) {
                    if (campaigning && !division.getInfo().isCandidate()) {
                        throw new IOException("this node is no longer a candidate");
                    }
                    requireUnsuspected(peer, sent, waitedMillis);
                }
            }
        } catch (ExecutionException e) {
            throw new IOException("the vote request to " + peer + " failed: " + e.getCause(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the round ended before " + peer + " answered");
        } finally {
            call.cancel(true);
        }
    }

    /// While no other voter answers, only the suspect's vote can win the round, and it may just be slow. Another thread
    /// of the same round may have got its reply before this one began.
    private void requireUnsuspected(RaftPeerId peer, Timestamp sent, long waitedMillis) throws IOException {
        for (var suspicion : suspicions) {
            if (suspicion.peer().equals(peer) && waitedMillis >= suspicion.timeout().toMillis()
                    && anotherHasReplied(peer, sent.addTimeMs(-suspicion.timeout().toMillis()))) {
                throw new IOException(peer + " sends no heartbeats and did not answer within " + waitedMillis + " ms");
            }
        }
    }

    private boolean anotherHasReplied(RaftPeerId peer, Timestamp since) {
        return lastReplies.entrySet().stream()
                .anyMatch(reply -> !reply.getKey().equals(peer) && reply.getValue().compareTo(since) >= 0);
    }

    private static RequestVoteReplyProto sendWithRetry(RaftServer.Division division, RaftPeerId peer,
            RequestVoteRequestProto request, RaftServerRpc transport) throws IOException {
        try {
            return transport.requestVote(request);
        } catch (StatusRuntimeException e) {
            // A new leader's appender may already be using the connection.
            if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || !division.getInfo().isCandidate()) {
                throw e;
            }
            // After an I/O error, the channel may wait up to two minutes for its next connection attempt.
            if (e.getCause() != null) {
                Reconnecting.replaceNow(transport, peer, e.getStatus());
            }
            return transport.requestVote(request);
        }
    }
}
