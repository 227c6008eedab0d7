package io.fci.consensus.ratis;

import io.fci.config.NodeConfig;
import io.fci.consensus.Journal.Leadership;
import io.fci.consensus.codec.NewerRelease;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.statemachine.LogApplier;
import io.fci.consensus.ratis.storage.RoleDirectory;
import io.fci.consensus.ratis.storage.RoleFile.StoredRole;
import io.fci.consensus.ratis.storage.StreamedSnapshot;
import io.fci.consensus.ratis.support.RaftIds;
import io.fci.consensus.ratis.transport.LogStreamReceiver;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs what the state asks of this node: Ratis for a voter, the log stream for a non-voter, and both during a change,
/// because Ratis feeds neither a voter that it has yet to add nor one that it has removed.
///
/// A node takes a Raft ID only if it knows that it has never used it. So a voter that lost its log runs as a non-voter
/// and never votes under its old ID again. [#run] is called by one thread; the queries are safe for any thread.
final class RoleSwitch implements Runnable {
    static final long EVERY_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(RoleSwitch.class);
    private static final Duration REOPEN_DELAY = Duration.ofSeconds(1);
    private static final long UNKNOWN = Long.MAX_VALUE;
    private static final Leadership NO_LEADER = new Leadership(Optional.empty(), false, 0, -1);

    private final NodeConfig config;
    private final ReplicaContext context;
    private final LogApplier applier;
    private final RoleDirectory directory;
    private final StreamedSnapshot saved;
    private final LongSupplier reportedVersion;
    private final ReplicaSupervisor supervisor;
    private final LogComparison comparison;

    /// This node has never used a Raft ID with a higher version. Set by the first barrier if the disk does not say it.
    private final AtomicLong usedUpTo = new AtomicLong(UNKNOWN);
    private volatile Optional<String> raftId = Optional.empty();
    private volatile Optional<RatisServer> server = Optional.empty();
    private volatile Optional<LogStreamReceiver> stream = Optional.empty();
    private volatile Optional<String> cannotVote = Optional.empty();
    private volatile boolean started;
    /// Whether the state is at least as new as the start of this process.
    private volatile boolean upToDate;
    private long storedUpTo = UNKNOWN;
    private long openedNanos;

    /// @param reportedVersion the highest voter version that another node has reported
    RoleSwitch(ReplicaContext context, LongSupplier reportedVersion, LogComparison comparison) {
        this.comparison = comparison;
        this.config = context.config();
        this.context = context;
        this.applier = context.applier();
        this.directory = new RoleDirectory(config);
        this.saved = new StreamedSnapshot(config.data(), context.snapshotEvery(), context.clock());
        this.reportedVersion = reportedVersion;
        this.supervisor = new ReplicaSupervisor(context.clock(), context.fatal());
    }

    /// Starts in the role that the data directory records. The caller holds the [DataLock].
    void start(RatisServer.FirstVote firstVote) throws CannotStart {
        var role = directory.admit();
        try {
            saved.load().ifPresent(applier::restore);
        } catch (NewerRelease | IllegalStateException e) {
            throw new CannotStart(e.getMessage(), e);
        }
        switch (role) {
            case StoredRole.Voter(var id) -> open(id, firstVote);
            case StoredRole.NonVoter(var used) -> {
                storedUpTo = used.orElse(UNKNOWN);
                usedUpTo.set(storedUpTo);
                setStreaming(true);
            }
        }
        started = true;
    }

    /// Call with the state behind each barrier, before anything relies on it. No earlier process can have used an ID
    /// that is issued later.
    void barrierPassed(State state) {
        if (raftId.isEmpty()) {
            usedUpTo.compareAndSet(UNKNOWN, state.voterVersion());
        }
        upToDate = true;
    }

    @Override
    public void run() {
        supervisor.runStep(this::step);
    }

    /// Ends the process if [#run] hangs.
    void checkProgress() {
        supervisor.checkProgress();
    }

    private void step() {
        if (comparison.keepsLog()) {
            setStreaming(stream.isPresent() && !comparison.isContradicted());
            return;
        }
        // Read before the state, which is then at least as new.
        boolean current = upToDate;
        var state = applier.current().state();
        try {
            var held = raftId;
            if (held.isPresent() && hasEnded(held.get(), state)) {
                demote(held.get());
            }
            if (raftId.isPresent()) {
                superviseRatis(state);
            } else if (current) {
                promoteIfListed(state);
            }
            setStreaming(raftId.isEmpty() || needsStream(raftId.get(), state));
            if (raftId.isEmpty()) {
                saved.saveIfDue(applier.current());
            } else if (stream.isEmpty() && server.filter(each -> each.appliedIndex() >= applier.current().index())
                    .isPresent()) {
                saved.delete();
            }
        } catch (CannotStart | IOException e) {
            context.fatal().because("this node cannot change its Raft role: " + e.getMessage());
        }
    }

    private Optional<String> listedId(State state) {
        return state.node(config.node()).flatMap(Node::raftId);
    }

    /// A state from before the promotion, as in the replay after a restart, says nothing about the ID.
    private boolean hasEnded(String id, State state) {
        return state.voterVersion() > 0 && state.voterVersion() >= RaftIds.versionOf(id)
                && !listedId(state).equals(Optional.of(id));
    }

    private void demote(String id) throws CannotStart, IOException {
        setStreaming(true);
        // A copied directory may be older than this node's later IDs.
        storedUpTo = server.filter(RatisServer::voter).isPresent() ? RaftIds.versionOf(id) : UNKNOWN;
        closeRatis();
        saved.save(applier.current());
        directory.becomeNonVoter(storedUpTo == UNKNOWN ? OptionalLong.empty() : OptionalLong.of(storedUpTo));
        usedUpTo.set(storedUpTo);
        raftId = Optional.empty();
        LOG.info("This node is now a non-voter: former_raft_id={}", id);
    }

    private void promoteIfListed(State state) throws CannotStart {
        long used = usedUpTo.get();
        if (used != storedUpTo) {
            directory.becomeNonVoter(OptionalLong.of(used));
            storedUpTo = used;
        }
        var id = listedId(state).filter(_ -> used != UNKNOWN && !context.network().directory().isRemoved());
        var obstacle = id.flatMap(listed -> isUnused(listed, used, state) ? portObstacle() : lostLog(state, used));
        if (obstacle.isPresent() && !obstacle.equals(cannotVote)) {
            LOG.warn("This node is listed as a voter and cannot vote: reason={}", obstacle.get());
        }
        cannotVote = obstacle;
        if (id.isPresent() && obstacle.isEmpty() && isUnused(id.get(), used, state)) {
            saved.save(applier.current());
            directory.becomeVoter(id.get());
            open(id.get(), _ -> false);
            LOG.info("This node has started Raft as a new voter: raft_id={}", id.get());
        }
    }

    /// Raft adds only a voter that answers. So the state proves the use of an ID even to a disk that was reverted.
    private static boolean isUnused(String id, long used, State state) {
        return RaftIds.versionOf(id) > Math.max(used, state.membership().voters().raftVersion());
    }

    /// Checked before the role is stored: a voter that cannot listen could not start, and so never learn that its
    /// promotion was taken back.
    private Optional<String> portObstacle() {
        try {
            RatisServer.requirePort(context);
            return Optional.empty();
        } catch (CannotStart e) {
            return Optional.of(e.getMessage());
        }
    }

    private Optional<String> lostLog(State state, long used) {
        return state.voterVersion() < used || !state.voters().contains(config.node())
                ? Optional.empty()
                : Optional.of("it has lost its Raft log; to give it a new one, run 'fci node demote " + config.node()
                        + "' and then 'fci node promote " + config.node() + "'");
    }

    private void superviseRatis(State state) throws CannotStart, IOException {
        var present = server.orElseThrow();
        present.activateIfListed();
        boolean raftFollows = state.membership().voters().raftFollows();
        if (!raftFollows) {
            present.checkStaging();
        }
        // Ratis closes a voter that was removed or not yet added. The change may be taken back, so it is needed again.
        if (present.life() == LifeCycle.State.CLOSED && votersMayChange()
                && context.clock().monotonicNanos() - openedNanos >= REOPEN_DELAY.toNanos()) {
            if (raftFollows && stream.isEmpty()) {
                supervisor.closedWithoutVoterChange();
            }
            LOG.info("Ratis has closed the replica; reopening it: raft_id={}", raftId.orElseThrow());
            closeRatis();
            open(raftId.orElseThrow(), _ -> false);
        }
    }

    private boolean needsStream(String id, State state) {
        if (server.filter(RatisServer::leads).isPresent()) {
            return false;
        }
        long version = state.voterVersion();
        return version < RaftIds.versionOf(id) || version < reportedVersion.getAsLong()
                || (version > 0 && !state.voters().contains(config.node()))
                || (!state.membership().voters().raftFollows() && !isFedByRatis());
    }

    private void open(String id, RatisServer.FirstVote firstVote) throws CannotStart {
        raftId = Optional.of(id);
        server = Optional.of(RatisServer.start(context, id, firstVote, comparison));
        openedNanos = context.clock().monotonicNanos();
    }

    private void closeRatis() throws IOException {
        var present = server;
        server = Optional.empty();
        comparison.closed();
        if (present.isPresent()) {
            present.get().close();
            context.watcher().notLeading();
        }
    }

    private void setStreaming(boolean wanted) {
        var present = stream;
        if (wanted && present.isEmpty()) {
            var receiver = new LogStreamReceiver(context.network(), applier, saved, context.timing(), context.clock(),
                    context.fatal());
            stream = Optional.of(receiver);
            receiver.start();
        } else if (!wanted && present.isPresent()) {
            stream = Optional.empty();
            present.get().close();
        }
    }

    /// Empty before the start, and on a non-voter.
    Optional<RatisServer> server() {
        return server;
    }

    Optional<LogStreamReceiver> stream() {
        return stream;
    }

    boolean isNonVoter() {
        return started && raftId.isEmpty();
    }

    /// A node that was migrated while it ran is enrolled, but still has its old configuration.
    boolean votersMayChange() {
        var state = applier.current().state();
        return config.managed() || state.membership().changed()
                || state.node(config.node()).filter(Node::isEnrolled).isPresent()
                || raftId.filter(id -> RaftIds.versionOf(id) > 0).isPresent();
    }

    /// Whether this node leads, or a leader has lately sent to its Ratis.
    boolean isFedByRatis() {
        return isFed(ratisLeadership());
    }

    private boolean isFed(Leadership seen) {
        return seen.mine() || (seen.leader().isPresent() && seen.heardMillisAgo() >= 0
                && seen.heardMillisAgo() < context.timing().electionMin().toMillis());
    }

    private Leadership ratisLeadership() {
        return server.map(RatisServer::leadership).orElse(NO_LEADER);
    }

    Leadership leadership() {
        var own = ratisLeadership();
        return stream.filter(_ -> !isFed(own)).map(LogStreamReceiver::leadership)
                .filter(streamed -> streamed.leader().isPresent() || own.leader().isEmpty()).orElse(own);
    }

    Optional<NodeName> leader() {
        return stream.isEmpty() ? server.flatMap(RatisServer::leader) : leadership().leader();
    }

    /// For [LifeWatch]. The states that are normal during a voter change count as running.
    LifeCycle.State life() {
        var life = server.map(RatisServer::life).orElse(LifeCycle.State.RUNNING);
        if (!votersMayChange()) {
            return life;
        }
        return switch (life) {
            case STARTING, CLOSED -> LifeCycle.State.RUNNING;
            // Tolerated for a while: only a replica that has finished closing is reopened.
            case CLOSING -> LifeCycle.State.PAUSING;
            case NEW, RUNNING, PAUSING, PAUSED, EXCEPTION -> life;
        };
    }

    List<String> concerns() {
        return cannotVote.map(why -> "node " + config.node() + " is a voter and cannot vote: " + why).stream().toList();
    }

    /// Call after the last [#run].
    void close() throws IOException {
        setStreaming(false);
        if (isNonVoter()) {
            saved.save(applier.current());
        }
        if (server.isPresent()) {
            server.get().close();
        }
    }
}
