package io.fci.consensus.ratis.leader;

import io.fci.consensus.Journal;
import io.fci.consensus.ratis.support.Causes;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.state.Feature;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings the cluster to the newest feature level that every member knows, while this node leads. Blocks its thread; ends
/// when there is nothing left to raise. A member that cannot be reached may run any release: the level stays.
public final class Upgrade implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(Upgrade.class);

    /// Until there is a cluster that this node leads; it should have the newest rules from its first moment.
    private static final long PAUSE_MILLIS = 100;
    /// Between two questions: an upgrade of all machines takes minutes.
    private static final long AGAIN_MILLIS = 3_000;
    private static final long TRY_SECONDS = 30;

    /// Asks all other members at once what they know.
    public interface Members {
        /// @return who answered
        SortedMap<NodeName, Integer> levels() throws InterruptedException;
    }

    private final NodeName self;
    private final Journal journal;
    private final Members members;
    private SortedMap<NodeName, Integer> told = new TreeMap<>();

    public Upgrade(NodeName self, Journal journal, Members members) {
        this.self = self;
        this.journal = journal;
        this.members = members;
    }

    @Override
    public void run() {
        try {
            while (journal.state().featureLevel() < Feature.NEWEST) {
                Thread.sleep(look() ? AGAIN_MILLIS : PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped checking feature levels");
        }
    }

    /// @return whether the members were asked
    boolean look() throws InterruptedException {
        if (!journal.leads() || journal.state().clusterId().isEmpty()) {
            return false;
        }
        var levels = members.levels();
        levels.put(self, Feature.NEWEST);
        var state = journal.state();
        var common = common(state, levels);
        if (common.isPresent() && common.getAsInt() > state.featureLevel()) {
            raise(common.getAsInt());
        } else if (!levels.equals(told)) {
            LOG.info("Feature level unchanged until all members support a higher one: level={} supported={}",
                    state.featureLevel(), levels);
        }
        told = levels;
        return true;
    }

    private static OptionalInt common(State state, SortedMap<NodeName, Integer> levels) {
        return levels.keySet().containsAll(state.nodes().keySet())
                ? state.nodes().keySet().stream().mapToInt(levels::get).min()
                : OptionalInt.empty();
    }

    private void raise(int level) throws InterruptedException {
        try {
            var outcome = journal.propose(Proposal.of(new Command.RaiseLevel(level))).get(TRY_SECONDS,
                    TimeUnit.SECONDS);
            LOG.info("Proposed a new feature level: level={} accepted={}", level,
                    outcome instanceof Outcome.Accepted);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("Could not raise the feature level yet: level={} error={}", level, Causes.sentence(e));
        }
    }
}
