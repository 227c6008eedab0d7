package io.fci.consensus.ratis.workaround;

import io.fci.config.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.ProtoUtils;

/// Lets a vote count only if it is durable and respects the [VoteFloor] and the [HistoryGuard]. This applies to a
/// candidate's vote for itself too. Ratis renames the file with the vote into place without syncing the directory.
final class SafeVotes {
    private final RaftServer server;
    private final Optional<VoteFloor> floor;
    private final Optional<HistoryGuard> history;
    private final VoteRequests requests;

    SafeVotes(RaftServer server, Optional<VoteFloor> floor, Optional<HistoryGuard> history, VoteRequests requests) {
        this.history = history;
        this.server = server;
        this.requests = requests;
        this.floor = floor;
    }

    static void syncTermAndVote(RaftServer.Division division) throws IOException {
        DurableFiles.syncDirectory(division.getRaftStorage().getStorageDir().getCurrentDir().toPath());
    }

    /// Answers another node's request.
    RequestVoteReplyProto answer(RequestVoteRequestProto request) throws IOException {
        var division = division(request);
        var header = request.getServerRequest();
        if (history.isPresent()) {
            history.get().admitElection(header.getRequestorId().toStringUtf8());
        }
        StartingVoter.activate(division);
        report(header.getRequestorId(), request.getCandidateLastEntry());
        // Ratis refuses a candidate without a log, unless its own log is empty too.
        boolean admitted = admits(request.getCandidateLastEntry());
        var reply = server.requestVote(admitted ? request : request.toBuilder().clearCandidateLastEntry().build());
        if (!admitted) {
            return reply.toBuilder().setServerReply(reply.getServerReply().toBuilder().setSuccess(false)).build();
        }
        if (!reply.getServerReply().getSuccess() && !reply.getShouldShutdown()
                && UnlistedCandidates.vote(division, request)) {
            reply = reply.toBuilder().setTerm(division.getInfo().getCurrentTerm())
                    .setServerReply(reply.getServerReply().toBuilder().setSuccess(true)).build();
        }
        if (!request.getPreVote() && reply.getServerReply().getSuccess()) {
            syncTermAndVote(division);
        }
        return countingDespiteEmptyLog(countingDespiteDamage(reply));
    }

    /// A candidate ignores a voter whose log ends too early. One that votes by its floor knows what it has lost. The
    /// candidate has that entry itself, so its own floor learns nothing false.
    private RequestVoteReplyProto countingDespiteDamage(RequestVoteReplyProto reply) {
        return floor.isPresent() && reply.getServerReply().getSuccess() && reply.getLastEntry().getTerm() > 0
                ? reply.toBuilder()
                        .setLastEntry(floor.get().orHigher(TermIndex.valueOf(reply.getLastEntry())).toProto()).build()
                : reply;
    }

    /// A candidate ignores the vote of a node without a log, which might have forgotten what it acknowledged. A node
    /// that discarded its log has not. Ratis counts a vote whose last entry has the default value.
    private RequestVoteReplyProto countingDespiteEmptyLog(RequestVoteReplyProto reply) {
        return reply.getLastEntry().getTerm() <= 0 && floor.filter(VoteFloor::replacesLog).isPresent()
                ? reply.toBuilder().setLastEntry(TermIndexProto.getDefaultInstance()).build()
                : reply;
    }

    /// Sends this node's request. A node below its floor sends it too, because the reply has the peer's last entry.
    RequestVoteReplyProto request(RequestVoteRequestProto request, GrpcServices transport) throws IOException {
        var peer = request.getServerRequest().getReplyId().toStringUtf8();
        var required = TermIndex.INITIAL_VALUE;
        if (history.isPresent()) {
            history.get().admitElection(peer);
            // Before the request, because the peer may acknowledge more after its reply.
            required = history.get().requiredOf(peer);
        }
        var synced = request.getPreVote() ? CompletableFuture.completedFuture(null) : syncAsync(division(request));
        var reply = requests.send(division(request), request, transport);
        if (reply.hasLastEntry()) {
            report(request.getServerRequest().getReplyId(), reply.getLastEntry());
        }
        if (!admits(request.getCandidateLastEntry())) {
            // Not a refusal: after a quorum of refusals Ratis would cancel the requests to the remaining peers.
            throw new IOException("this node cannot lead until it has recovered its lost log entries");
        }
        if (reply.getServerReply().getSuccess() && endsBefore(reply.getLastEntry(), required)) {
            history.orElseThrow().voteIgnored(peer);
            throw new IOException(peer + " lacks committed entries that it once acknowledged");
        }
        synced.join();
        return reply;
    }

    /// Ratis judges the vote of an empty log itself; see [#countingDespiteEmptyLog].
    private static boolean endsBefore(TermIndexProto lastEntry, TermIndex required) {
        return lastEntry.getTerm() > 0 && TermIndex.valueOf(lastEntry).compareTo(required) < 0;
    }

    boolean admits(TermIndexProto lastEntry) {
        return (history.isEmpty() || !history.get().isRestored())
                && (floor.isEmpty() || floor.get().admits(TermIndex.valueOf(lastEntry)));
    }

    private void report(ByteString peer, TermIndexProto lastEntry) {
        floor.ifPresent(present -> present.peerReported(peer.toStringUtf8(), TermIndex.valueOf(lastEntry)));
    }

    /// Overlaps with the round trip, so the election takes no longer.
    private static CompletableFuture<Void> syncAsync(RaftServer.Division division) {
        return CompletableFuture.runAsync(() -> {
            try {
                syncTermAndVote(division);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }, task -> Thread.ofPlatform().name("raft-vote-sync").daemon().start(task));
    }

    private RaftServer.Division division(RequestVoteRequestProto request) throws IOException {
        return server.getDivision(ProtoUtils.toRaftGroupId(request.getServerRequest().getRaftGroupId()));
    }
}
