package io.fci.consensus.ratis.leader;

import io.fci.config.NodeConfig;
import io.fci.consensus.Journal;
import io.fci.consensus.ratis.storage.FounderMarker;
import io.fci.consensus.ratis.support.Causes;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The first duty of a leader: a log without ClusterInit gets one, with the members of the node file. Two leaders may both
/// try; the log decides which came first. The log has a list of voters by now, so a [FounderMarker] is spent.
public final class ClusterInitialisation implements LeaderDuties {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterInitialisation.class);
    private static final long TRY_SECONDS = 30;

    private final NodeConfig config;
    private final Journal journal;
    private final LeaderDuties others;

    /// @param others told after the cluster exists
    public ClusterInitialisation(NodeConfig config, Journal journal, LeaderDuties others) {
        this.config = config;
        this.journal = journal;
        this.others = others;
    }

    @Override
    public void leading(long term) {
        try {
            new FounderMarker(config.data()).remove();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var leadership = journal.leadership();
        while (journal.state().clusterId().isEmpty() && leadership.mine() && leadership.term() == term) {
            initialise();
            leadership = journal.leadership();
        }
        others.leading(term);
    }

    @Override
    public void notLeading() {
        others.notLeading();
    }

    private void initialise() {
        var members = config.nodes()
                .keySet()
                .stream()
                .map(name -> new Command.ClusterInit.Member(name, config.addressesOf(name), true))
                .toList();
        try {
            switch (journal.propose(Proposal.founding(new Command.ClusterInit(config.clusterId().toString(), members)))
                    .get(TRY_SECONDS, TimeUnit.SECONDS)) {
                case Outcome.Accepted accepted -> LOG.info("Cluster initialised: id={} nodes={}", config.clusterId(),
                        config.nodes().keySet());
                case Outcome.Refused(var refusal) -> LOG.info("Cluster initialisation rejected: reason={}",
                        refusal.message());
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("Could not initialise the cluster yet: error={}", Causes.sentence(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("this node is stopping", e);
        }
    }
}
