package io.fci.consensus.ratis.statemachine;

import io.fci.consensus.codec.CodecException;
import io.fci.consensus.codec.EntryCodec;
import io.fci.consensus.codec.StateCodec.Snapshot;
import io.fci.consensus.ratis.storage.SnapshotFile;
import io.fci.consensus.ratis.storage.SnapshotWriter;
import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.support.Fatal;
import io.fci.consensus.ratis.workaround.LogRecovery;
import io.fci.consensus.ratis.workaround.SnapshotDirectory;
import io.fci.core.command.Entry;
import io.fci.time.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this node has applied: the state machine that Ratis drives.
///
/// Ratis applies, restores and takes snapshots on one thread of its own; it calls `startTransaction` on a few others;
/// its notifications may come while it holds its lock, so they only hand over. Nothing is thrown out of
/// `applyTransaction` before the process has been told to end: Ratis would close the replica and let the process live on.
public final class Replica extends BaseStateMachine {
    /// Told of what happens to this replica; must return at once.
    public interface Watcher {
        void leaderReady(long term);

        void notLeading();
    }

    /// An entry was not appended, because it would not follow the state that it was evaluated on. Try it again.
    ///
    /// This must stay rare: each one keeps a permit of Ratis for pending writes until the term ends.
    public static final class OutdatedEvaluation extends StateMachineException {
        private static final long serialVersionUID = 1L;

        OutdatedEvaluation() {
            super("the leader is still applying earlier entries", false);
        }
    }

    /// @param index of the state that an entry was evaluated on
    private record Predecessor(long index, RaftLog log) {}

    private static final Logger LOG = LoggerFactory.getLogger(Replica.class);

    private final LogApplier applier;
    private final Clock clock;
    private final ClientId self;
    private final LogRecovery recovery;
    private final Watcher watcher;
    private final Fatal fatal;
    private final ClusterTime time;
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();

    /// Calls of this node whose entries reached its log. Whatever Ratis says about them, they may take effect.
    private final Set<Long> appended = ConcurrentHashMap.newKeySet();

    private volatile long configurationTerm;
    private volatile @Nullable RaftPeerId lastLeader;
    /// Until there is a snapshot, Ratis would search the disk for one with each heartbeat and each entry.
    private volatile boolean withoutSnapshot;
    /// Where Ratis puts what a leader sends.
    private volatile Path received = Path.of("");
    private volatile @Nullable SnapshotWriter snapshots;

    /// @param self under which this node's own requests come
    public Replica(LogApplier applier, Clock clock, ClientId self, LogRecovery recovery, Watcher watcher, Fatal fatal) {
        this.applier = applier;
        this.clock = clock;
        this.self = self;
        this.recovery = recovery;
        this.watcher = watcher;
        this.fatal = fatal;
        this.time = applier.time();
    }

    /// Whether the entry of this call reached the log of this node; asked once per call.
    public boolean forgetAppended(long call) {
        return appended.remove(call);
    }

    // From proposals to an entry

    /// Stamps the entry and runs the rules on it. One on which they throw would stop every replica at every start.
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        var context = TransactionContext.newBuilder().setStateMachine(this).setClientRequest(request);
        try {
            var proposals = EntryCodec.decodeBatch(request.getMessage().getContent().toByteArray());
            var entry = new Entry(time.now(), Math.max(0, clock.wallMillis()), proposals);
            var data = EntryCodec.encode(entry);
            var log = getServer().join().getDivision(getGroupId()).getRaftLog();
            return context.setStateMachineContext(new Predecessor(applier.evaluate(data), log))
                    .setLogData(UnsafeByteOperations.unsafeWrap(data)).build();
        } catch (CodecException | RuleException e) {
            return context.setLogData(ByteString.EMPTY).build().setException(e);
        }
    }

    /// Runs under the log's lock. A leader is ready only when it has applied its predecessors' entries, and it has one
    /// entry in flight, but it may have lost and regained its role since the evaluation.
    @Override
    public TransactionContext preAppendTransaction(TransactionContext context) throws IOException {
        if (!(context.getStateMachineContext() instanceof Predecessor(var index, var log))
                || hasUnappliedCommands(log) || applier.current().index() != index) {
            throw new OutdatedEvaluation();
        }
        var request = context.getClientRequest();
        if (request != null && request.getClientId().equals(self)) {
            appended.add(request.getCallId());
        }
        time.appending(configurationTerm, log.getNextIndex());
        return context;
    }

    /// Ratis calls this when a follower appends an entry, or else just before it applies one that lacks a context.
    @Override
    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
        time.appending(entry.getTerm(), entry.getIndex());
        return super.startTransaction(entry, role);
    }

    private boolean hasUnappliedCommands(RaftLog log) throws IOException {
        for (long index = log.getNextIndex() - 1; index > getLastAppliedTermIndex().getIndex(); index--) {
            var entry = log.get(index);
            if (entry == null || entry.hasStateMachineLogEntry()) {
                return true;
            }
        }
        return false;
    }

    // From an entry to the next state

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        var log = context.getLogEntry();
        try {
            return CompletableFuture.completedFuture(apply(log));
        } catch (Throwable t) {
            var failure = new IllegalStateException("log entry " + log.getIndex() + " cannot be applied: "
                    + t.getMessage(), t);
            fatal.because(failure);
            throw failure;
        }
    }

    private Message apply(LogEntryProto log) {
        if (log.getIndex() <= getLastAppliedTermIndex().getIndex()) {
            return Message.EMPTY;
        }
        recovery.commit(log.getTerm(), log.getIndex());
        snapshots().applied(log.getSerializedSize());
        long revision = applier.current().state().revision();
        var outcomes = applier.apply(log.getTerm(), log.getIndex(),
                log.getStateMachineLogEntry().getLogData().toByteArray());
        updateLastAppliedTermIndex(log.getTerm(), log.getIndex());
        snapshots().changed(applier.current().state().revision() - revision);
        return outcomes.map(UnsafeByteOperations::unsafeWrap).map(Message::valueOf).orElse(Message.EMPTY);
    }

    // Snapshots

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage) throws IOException {
        getLifeCycle().startAndTransition(() -> {
            super.initialize(server, group, raftStorage);
            storage.init(raftStorage);
            received = raftStorage.getStorageDir().getTmpDir().toPath();
            snapshots = new SnapshotWriter(storage, received.resolveSibling("snapshot.new"),
                    RaftServerConfigKeys.Snapshot.autoTriggerThreshold(server.getProperties()), clock);
            restore(raftStorage.getStorageDir().getStateMachineDir().toPath());
        }, IOException.class);
    }

    /// A snapshot of the leader is here as a whole, and about to take the place of the log.
    @Override
    public void pause() {
        withoutSnapshot = false;
        try {
            SnapshotDirectory.writeThrough(received);
        } catch (IOException e) {
            // Ratis takes it for the end of this attempt; the leader sends it again.
            throw new UncheckedIOException("the leader's snapshot cannot be flushed to disk", e);
        }
        snapshots().suspend();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            var newest = storage.loadLatestSnapshot();
            if (newest == null) {
                throw new IOException("the snapshot that the leader sent is missing");
            }
            restore(newest);
        } catch (IOException | RuntimeException e) {
            fatal.because(e);
            throw e;
        }
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    /// Runs on the applying thread, so the state and its position match, unless the log stream is ahead.
    @Override
    public long takeSnapshot() {
        var at = getLastAppliedTermIndex();
        var current = applier.current();
        if (current.index() > at.getIndex()) {
            return -1;
        }
        long index = snapshots().advance(new Snapshot(at.getTerm(), at.getIndex(), current.state()));
        if (index >= 0) {
            withoutSnapshot = false;
        }
        return index;
    }

    /// Whether Ratis should call [#takeSnapshot].
    public boolean needsSnapshotCall() {
        return snapshots().needsCall(getLastAppliedTermIndex().getIndex());
    }

    private SnapshotWriter snapshots() {
        return Objects.requireNonNull(snapshots, "the replica is not initialized");
    }

    @Override
    public void close() throws IOException {
        var writer = snapshots;
        if (writer != null) {
            writer.close();
        }
        time.notLeading();
        super.close();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return withoutSnapshot ? null : super.getLatestSnapshot();
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    private void restore(Path directory) throws IOException {
        var newest = storage.loadLatestSnapshot();
        if (newest != null) {
            restore(newest);
        } else {
            SnapshotDirectory.requireNoneNeeded(directory);
            withoutSnapshot = true;
        }
    }

    private void restore(SingleFileSnapshotInfo info) throws IOException {
        var file = info.getFile().getPath();
        var snapshot = SnapshotFile.read(file, info.getTerm(), info.getIndex(), applier.current().state());
        snapshots().restored(snapshot.index(), Files.size(file));
        applier.restore(snapshot);
        setLastAppliedTermIndex(TermIndex.valueOf(snapshot.term(), snapshot.index()));
    }

    // Notifications

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        configurationTerm = term;
    }

    /// A leader's first entry is a configuration entry: its term is the leader's.
    @Override
    public void notifyLeaderReady() {
        time.leading();
        watcher.leaderReady(configurationTerm);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!member.getPeerId().equals(leader)) {
            notLeading();
        }
        // Ratis forgets the leader during an election attempt, and notifies again even if the same node still leads.
        if (leader.equals(lastLeader)) {
            LOG.info("Leader confirmed: leader={} node={}", leader, member.getPeerId());
        } else {
            LOG.info("Leader changed: leader={} node={}", leader, member.getPeerId());
        }
        lastLeader = leader;
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        notLeading();
    }

    private void notLeading() {
        time.notLeading();
        watcher.notLeading();
    }

    /// A follower whose disk is full would stay a follower that applies nothing and looks alive.
    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        fatal.because(Fatal.Kind.DISK_FAILED, "the Raft log cannot be written: " + Causes.sentence(cause));
    }

    @Override
    public void notifyGroupRemove() {
        fatal.because(Fatal.Kind.REMOVED, "this node was removed from the cluster");
    }
}
