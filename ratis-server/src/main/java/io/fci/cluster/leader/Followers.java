package io.fci.cluster.leader;

import io.fci.consensus.Elections;
import io.fci.consensus.Journal;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.placement.Handover.Follower;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BinaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Has the log say, while this node leads, which nodes hold their lease but do not follow the log, or follow it and cannot
/// answer: what is decided for them would be done by nobody, or nobody would know. So they take no groups. That it is over a
/// node says itself ([io.fci.node.GuardVoice]), as soon as it reads of it.
///
/// Called by one thread, with the rhythm of the guard's signs of life; never blocks.
public final class Followers {
    private static final Logger LOG = LoggerFactory.getLogger(Followers.class);
    /// A machine that is gone is lost before.
    private static final Duration LEAST = Duration.ofSeconds(2);
    private static final Duration NON_VOTER_REPEAT = Duration.ofSeconds(10);

    private final NodeName self;
    private final Journal journal;
    private final Elections elections;
    private final long patienceMillis;
    /// Who was said to be mute. Whoever says afterwards that it is over is not, whatever was found out before.
    private final Set<NodeName> toldMute = ConcurrentHashMap.newKeySet();
    private final Map<NodeName, Long> toldAt = new HashMap<>();
    private OptionalLong lookedAt = OptionalLong.empty();
    /// Cluster time before which no silence is held against a follower.
    private long graceUntil = Long.MIN_VALUE;
    private CompletableFuture<Outcome> told = CompletableFuture.completedFuture(null);

    /// @param patience how long a follower may say nothing before it counts as not heard
    public Followers(NodeName self, Journal journal, Elections elections, Duration patience) {
        this.self = self;
        this.journal = journal;
        this.elections = elections;
        this.patienceMillis = Math.max(LEAST.toMillis(), patience.toMillis());
    }

    /// Tells of one at a time; what is not decided is told again at a later look.
    public void look() {
        if (!journal.leads()) {
            lookedAt = OptionalLong.empty();
            return;
        }
        if (isAfterOwnOutage() || !told.isDone()) {
            return;
        }
        var state = journal.state();
        toldMute.retainAll(elections.mute());
        var mute = new TreeSet<>(elections.mute());
        mute.removeAll(toldMute);
        var followers = new TreeMap<>(elections.followers());
        elections.streamFollowers().forEach((node, streamed) -> followers.merge(node, streamed,
                BinaryOperator.minBy(Comparator.comparingLong(Follower::heardMillisAgo))));
        followers.entrySet().stream()
                .filter(each -> !each.getKey().equals(self)
                        && (isLost(each.getValue()) || mute.contains(each.getKey())))
                .flatMap(each -> state.node(each.getKey()).stream())
                .filter(node -> node.isUp() && node.quiet().isEmpty() && node.guard().isPresent())
                .filter(node -> node.voter() || !wasToldLately(node.name()))
                .findFirst().ifPresent(node -> tell(node, state, mute.contains(node.name())));
    }

    /// A leader that had no quorum, or was paused itself, cannot tell whose fault a silence is. The followers return one by one.
    private boolean isAfterOwnOutage() {
        long now = journal.clusterTime();
        boolean paused = lookedAt.isPresent() && now - lookedAt.getAsLong() >= patienceMillis;
        lookedAt = OptionalLong.of(now);
        if (paused || journal.leadership().heardMillisAgo() >= patienceMillis * 3 / 4) {
            graceUntil = now + patienceMillis;
        }
        return now < graceUntil;
    }

    /// What this leader knows of nodes that can say nothing themselves: they have no life in the log, and cannot ask for one.
    public List<String> concerns() {
        var state = journal.state();
        return elections.mute().stream().flatMap(name -> state.node(name).stream()).filter(node -> !node.isUp())
                .map(node -> "node " + node.name() + " runs and takes no part: " + mute(state)).toList();
    }

    /// A non-voter that this leader cannot reach may follow through another voter, and then clears each report at once.
    private boolean wasToldLately(NodeName node) {
        long now = journal.clusterTime();
        toldAt.values().removeIf(at -> now - at >= NON_VOTER_REPEAT.toMillis());
        return toldAt.containsKey(node);
    }

    private static String deaf(Node node) {
        if (!node.voter()) {
            return "its daemon does not follow the log, or does not answer on its TCP port "
                    + port(node.addresses().api());
        }
        return "its daemon does not follow the log: no answer from its TCP port " + port(node.addresses().raft());
    }

    private String mute(State state) {
        return "its daemon does not reach TCP port " + port(state.node(self).orElseThrow().addresses().api()) + " of "
                + self + ", which leads";
    }

    private static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    private boolean isLost(Follower follower) {
        return follower.heardMillisAgo() >= patienceMillis;
    }

    private void tell(Node node, State state, boolean isMute) {
        toldAt.put(node.name(), journal.clusterTime());
        var words = isMute ? mute(state) : deaf(node);
        LOG.warn("Node holds its lease, but its daemon and the leader cannot communicate: node={} reason={}",
                node.name(), words);
        var report = new Command.ReportGuard(node.name(), node.guard().orElseThrow().guardUuid(), Optional.of(words));
        told = journal.propose(Proposal.of(report)).whenComplete((outcome, failure) -> {
            if (failure != null) {
                LOG.debug("Could not commit the follower report: node={} error={}", node.name(), failure.getMessage());
            } else if (isMute) {
                toldMute.add(node.name());
            }
        });
    }
}
