package io.fci.cluster.leader;

import io.fci.consensus.Elections;
import io.fci.consensus.Journal;
import io.fci.consensus.LeaderTask;
import io.fci.consensus.RaftVoters;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.membership.VoterChangePlanner;
import io.fci.core.membership.VoterStep;
import io.fci.core.placement.Handover.Follower;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries out the steps of [VoterChangePlanner] while this node leads, one at a time, on a thread of its own. All
/// progress is in the state, so the next leader continues where this one stops.
public final class VoterChangeExecutor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VoterChangeExecutor.class);

    private static final Duration BUSY_INTERVAL = Duration.ofMillis(100);
    private static final Duration RETRY_DELAY = Duration.ofMillis(500);
    /// Ratis gives a silent new voter 10 s or more for each attempt.
    private static final Duration CATCH_UP_LIMIT = Duration.ofSeconds(15);
    private static final int MIN_ATTEMPTS = 2;
    private static final Duration MIN_PATIENCE = Duration.ofSeconds(2);
    private static final long MAX_ENTRIES_BEHIND = 1_000;

    private final NodeName self;
    private final Journal journal;
    private final Elections elections;
    private final RaftVoters raft;
    private final Clock clock;
    private final long patienceMillis;
    private final LeaderTask task;

    // Used by the thread only.
    private Optional<Attempts> failed = Optional.empty();
    private VoterStep logged = new VoterStep.Done();

    /// The failures of this leader to make Raft follow one voter version.
    private record Attempts(long term, long version, int count, long firstNanos) {}

    /// @param patience how long a follower may be silent and still count as following
    /// @param fatal ends the process
    public VoterChangeExecutor(NodeName self, Journal journal, Elections elections, RaftVoters raft, Clock clock,
            Duration patience, Consumer<Throwable> fatal) {
        this.self = self;
        this.journal = journal;
        this.elections = elections;
        this.raft = raft;
        this.clock = clock;
        this.patienceMillis = Math.max(MIN_PATIENCE.toMillis(), patience.toMillis());
        this.task = new LeaderTask("voter-changes", journal, VoterChangeExecutor::hasWork, fatal);
    }

    public void start() {
        task.start(this::run);
    }

    private static boolean hasWork(State state) {
        var membership = state.membership();
        return membership.wanted().isPresent() || !membership.voters().previous().isEmpty()
                || membership.voters().raftVersion() != membership.voters().version();
    }

    private Duration run() throws InterruptedException {
        var leadership = journal.leadership();
        if (leadership.mine() && !step(leadership.term())) {
            Thread.sleep(RETRY_DELAY);
        }
        return BUSY_INTERVAL;
    }

    /// @return false if the step failed
    private boolean step(long term) throws InterruptedException {
        var state = journal.state();
        var step = VoterChangePlanner.next(new VoterChangePlanner.View(state, self, following(),
                journal.clusterTime(), hasCatchUpFailed(term, state.voterVersion())));
        log(step);
        try {
            return switch (step) {
                case VoterStep.Done _,VoterStep.Wait _ -> true;
                case VoterStep.Propose(var command) -> propose(command);
                case VoterStep.TransferLeadership(var to) -> elections.handOver(to).get();
                case VoterStep.ConfigureRaft(var version, var raftIds) -> {
                    configure(term, version, raftIds);
                    yield propose(new Command.RaftFollows(version));
                }
            };
        } catch (ExecutionException e) {
            LOG.info("A step of a voter change failed; retrying: error={}", e.getMessage());
            return false;
        }
    }

    private void configure(long term, long version, SortedMap<NodeName, String> raftIds)
            throws InterruptedException, ExecutionException {
        long began = clock.monotonicNanos();
        try {
            raft.configure(term, raftIds).get();
        } catch (ExecutionException e) {
            failed = Optional.of(attempts(term, version)
                    .map(before -> new Attempts(term, version, before.count() + 1, before.firstNanos()))
                    .orElse(new Attempts(term, version, 1, began)));
            throw e;
        }
    }

    private Optional<Attempts> attempts(long term, long version) {
        return failed.filter(attempts -> attempts.term() == term && attempts.version() == version);
    }

    private boolean hasCatchUpFailed(long term, long version) {
        return attempts(term, version).filter(attempts -> attempts.count() >= MIN_ATTEMPTS
                && clock.monotonicNanos() - attempts.firstNanos() >= CATCH_UP_LIMIT.toNanos()).isPresent();
    }

    private boolean propose(Command command) throws InterruptedException, ExecutionException {
        if (journal.propose(Proposal.of(command)).get() instanceof Outcome.Refused(var refusal)) {
            LOG.info("A step of a voter change was rejected: reason={}", refusal.message());
            return false;
        }
        return true;
    }

    private Set<NodeName> following() {
        var following = new TreeSet<NodeName>();
        Stream.of(elections.followers(), elections.streamFollowers()).flatMap(each -> each.entrySet().stream())
                .filter(each -> follows(each.getValue())).forEach(each -> following.add(each.getKey()));
        return following;
    }

    private boolean follows(Follower follower) {
        return follower.heardMillisAgo() >= 0 && follower.heardMillisAgo() < patienceMillis
                && follower.behind() < MAX_ENTRIES_BEHIND;
    }

    private void log(VoterStep step) {
        if (step.equals(logged)) {
            return;
        }
        logged = step;
        switch (step) {
            case VoterStep.TransferLeadership(var to) ->
                LOG.info("Transferring leadership before this node is demoted: to={}", to);
            case VoterStep.ConfigureRaft(var version, var raftIds) ->
                LOG.info("Changing the voters of Raft: version={} voters={}", version, raftIds.values());
            case VoterStep.Done _,VoterStep.Wait _,VoterStep.Propose _ -> LOG.debug("Voter change: step={}", step);
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
