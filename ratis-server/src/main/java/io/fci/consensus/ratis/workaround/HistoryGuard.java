package io.fci.consensus.ratis.workaround;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/// Protects committed entries from a voter whose disk went back in time, which Raft assumes cannot happen. Ratis would
/// count that voter's vote, and later replace the intact log of another voter with a snapshot. Thread-safe.
public final class HistoryGuard {
    private static final long START_MILLIS = 1_000;

    private final Path directory;
    private final LogRecovery recovery;
    private final Comparison comparison;
    private final boolean voter;
    private final VoteSuspension suspension = new VoteSuspension(this::stored, this::applied);
    private final CountDownLatch started = new CountDownLatch(1);
    private volatile @Nullable Running running;

    private record Running(RaftServer.Division division, PeerAcknowledgements peers, long committedAtStart) {}

    /// Compares this node's history with those of its peers, which are given by their Raft IDs.
    public interface Comparison {
        void opened(HistoryGuard guard) throws IOException;

        /// May block for two seconds after a start or a long absence, and before a snapshot.
        ///
        /// @throws IOException if the leader's request must not reach the log
        void admitLeader(String leader, boolean snapshot) throws IOException;

        /// May block for two seconds after a start or a long absence.
        ///
        /// @throws IOException if this node must neither give nor request a vote
        void admitElection(String peer) throws IOException;

        /// The leader has another entry in the place of one that this node has committed.
        ///
        /// @param hasQuorum it has committed an entry of its own term
        void contradictedBy(String leader, boolean hasQuorum);

        /// The peer voted although it lacks committed entries that it once acknowledged.
        void voteIgnored(String peer);

        /// Whether this node takes no part, because it has committed changes that the cluster lacks.
        boolean isContradicted();
    }

    /// @param directory of the log and its snapshots
    /// @param voter false if the node knows that it has lost its log, and so casts no vote anyway
    public HistoryGuard(Path directory, LogRecovery recovery, Comparison comparison, boolean voter) {
        this.voter = voter;
        this.directory = directory;
        this.recovery = recovery;
        this.comparison = comparison;
    }

    /// Call as soon as Ratis has started; its requests wait for this.
    public void start(RaftServer.Division division) throws IOException {
        var log = division.getRaftLog();
        if (division.getRaftConf().getAllPeers().size() > 1) {
            // The log's own record of the commit index lags, which would leave the newest changes unprotected.
            log.updateCommitIndex(recovery.intactCommitIndex(), division.getInfo().getCurrentTerm(), false);
        }
        running = new Running(division, new PeerAcknowledgements(directory, lastEntry(division)),
                log.getLastCommittedIndex());
        comparison.opened(this);
        started.countDown();
    }

    private Running running() {
        return Objects.requireNonNull(running, "Ratis has not started");
    }

    private void awaitStart() throws IOException {
        try {
            if (!started.await(START_MILLIS, TimeUnit.MILLISECONDS)) {
                throw new IOException("this node is still starting");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("this node is stopping");
        }
    }

    public String raftId() {
        return running().division().getId().toString();
    }

    /// Whether the state contains all that was committed here before the start.
    public boolean hasReplayed() {
        return applied().getIndex() >= running().committedAtStart();
    }

    public boolean hasCommittedInCurrentTerm() {
        return applied().getTerm() == running().division().getInfo().getCurrentTerm();
    }

    /// See [PeerAcknowledgements].
    public Map<String, TermIndex> acknowledgedByPeers() {
        return running().peers().entries();
    }

    /// Call every [LogRecovery#SYNC_MILLIS], and before Ratis closes.
    public void savePeers() throws IOException {
        var present = running();
        try {
            present.peers().observe(present.division());
        } catch (IllegalStateException e) {
            // How Ratis says that the log is closed. What was observed before is still to be saved.
        }
        present.peers().save();
    }

    /// The peer knows that this node acknowledged the entry, and that it is committed.
    public void reported(String peer, TermIndex entry) {
        if (voter) {
            suspension.reported(peer, entry);
        }
    }

    /// The peer's entries belong to another history.
    public void disregard(String peer) {
        suspension.withdraw(peer);
    }

    /// Whether this node must not vote, because it lacks committed entries that it once acknowledged.
    public boolean isRestored() {
        return suspension.isActive();
    }

    /// Turns calls away before they reach Ratis, which would log a stack trace for each heartbeat that it refuses.
    ServerInterceptor unlessContradicted() {
        return new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
                    ServerCallHandler<Q, A> next) {
                return comparison.isContradicted()
                        ? Admission.refused(call, Status.UNAVAILABLE, "this node's log contradicts the cluster's")
                        : next.startCall(call, headers);
            }
        };
    }

    void admitElection(String peer) throws IOException {
        awaitStart();
        comparison.admitElection(peer);
    }

    /// The least that the log of a voter must have for its vote to count. This also covers a voter that does not know
    /// of its restore, because its memory was restored too or it runs an earlier release.
    TermIndex requiredOf(String peer) {
        return acknowledgedByPeers().getOrDefault(peer, TermIndex.INITIAL_VALUE);
    }

    void voteIgnored(String peer) {
        comparison.voteIgnored(peer);
    }

    void admit(InstallSnapshotRequestProto request) throws IOException {
        if (isForThisLog(request.getServerRequest())) {
            comparison.admitLeader(request.getServerRequest().getRequestorId().toStringUtf8(),
                    request.getSnapshotChunk().getRequestIndex() == 0);
        }
    }

    void admit(AppendEntriesRequestProto request) throws IOException {
        if (!isForThisLog(request.getServerRequest())) {
            return;
        }
        var id = request.getServerRequest().getRequestorId();
        var leader = id.toStringUtf8();
        comparison.admitLeader(leader, false);
        if (replacesCommitted(request)) {
            comparison.contradictedBy(leader, positions(request).filter(at -> at.getTerm() == request.getLeaderTerm())
                    .anyMatch(at -> at.getIndex() <= request.getLeaderCommit()));
            throw new IOException("the log of " + leader + " contradicts entries that this node has committed");
        }
        // The request's own commit index ends with its entries.
        if (isRestored() && !suspension.follows(request.getLeaderTerm(), request.getCommitInfosList().stream()
                .filter(info -> info.getServer().getId().equals(id)).mapToLong(CommitInfoProto::getCommitIndex)
                .findAny().orElse(request.getLeaderCommit()))) {
            throw new IOException("this node has acknowledged entries of a later term than that of " + leader);
        }
    }

    /// Ratis refuses a leader of another era, whose entries mean nothing here.
    private boolean isForThisLog(RaftRpcRequestProto request) throws IOException {
        awaitStart();
        return ProtoUtils.toRaftGroupId(request.getRaftGroupId())
                .equals(running().division().getMemberId().getGroupId());
    }

    private boolean replacesCommitted(AppendEntriesRequestProto request) {
        var division = running().division();
        var log = division.getRaftLog();
        // Read before the term. A deposed leader may well have other entries, and Ratis refuses it.
        long committed = log.getLastCommittedIndex();
        // An installed snapshot raises the commit index, but may leave this node's uncommitted entries below it.
        long stale = division.getStateMachine().getLatestSnapshot() instanceof SnapshotInfo snapshot
                && !snapshot.getTermIndex().equals(log.getTermIndex(snapshot.getIndex())) ? snapshot.getIndex() : -1;
        return request.getLeaderTerm() >= division.getInfo().getCurrentTerm()
                && positions(request).takeWhile(entry -> entry.getIndex() <= committed)
                        .anyMatch(entry -> entry.getIndex() > stale
                                && log.getTermIndex(entry.getIndex()) instanceof TermIndex own && !own.equals(entry));
    }

    private static Stream<TermIndex> positions(AppendEntriesRequestProto request) {
        return Stream.concat(Stream.of(TermIndex.valueOf(request.getPreviousLog())),
                request.getEntriesList().stream().map(TermIndex::valueOf)).filter(entry -> entry.getTerm() > 0);
    }

    /// Includes the entries of a damaged log that the [VoteFloor] stands in for.
    private TermIndex stored() {
        var acknowledged = recovery.acknowledged();
        var last = lastEntry(running().division());
        return last.compareTo(acknowledged) >= 0 ? last : acknowledged;
    }

    private static TermIndex lastEntry(RaftServer.Division division) {
        try {
            if (division.getRaftLog().getLastEntryTermIndex() instanceof TermIndex last) {
                return last;
            }
        } catch (IllegalStateException e) {
            // How Ratis says that the log is closed.
        }
        return division.getStateMachine().getLastAppliedTermIndex();
    }

    private TermIndex applied() {
        return running().division().getStateMachine().getLastAppliedTermIndex();
    }
}
