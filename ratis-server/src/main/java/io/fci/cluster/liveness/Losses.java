package io.fci.cluster.liveness;

import io.fci.consensus.Elections;
import io.fci.consensus.Journal;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.liveness.Doubts;
import io.fci.core.liveness.Doubts.Deed;
import io.fci.core.liveness.Doubts.Said;
import io.fci.core.liveness.Doubts.Subject;
import io.fci.core.state.LossReason;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.time.Clock;
import io.fci.transport.guard.Hands;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Hears what acceptors say of silent nodes, and does what follows from it: that is decided by [Doubts]. Called on the guard
/// link's reader thread and on the journal's applying thread; never blocks, and calls nobody while it holds its lock.
public final class Losses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Losses.class);

    private final Journal journal;
    private final Elections elections;
    private final Hands hands;
    private final Clock clock;
    private final long answerMillis;
    /// Also the lock of everything that it is asked.
    private final Doubts doubts;
    private final Journal.Subscription subscription;

    /// @param answer within which a follower that lives answers its leader
    public Losses(NodeName self, Journal journal, Elections elections, Hands hands, Clock clock, Duration answer) {
        this.journal = journal;
        this.elections = elections;
        this.hands = hands;
        this.clock = clock;
        this.answerMillis = answer.toMillis();
        this.doubts = new Doubts(self, clock.monotonicNanos());
        this.subscription = journal.follow(change -> look(change.after()));
    }

    public void silent(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age) {
        var state = journal.state();
        var leadership = leadership();
        var said = said(acceptor, acceptorIncarnation, age);
        List<Deed> deeds;
        synchronized (doubts) {
            deeds = doubts.silent(state, leadership, subject(node, incarnation), said);
        }
        deeds.forEach(this::perform);
    }

    /// This node leads now.
    public void leading() {
        var state = journal.state();
        var leadership = leadership();
        List<Deed> deeds;
        synchronized (doubts) {
            deeds = doubts.leading(state, leadership, clock.monotonicNanos());
        }
        deeds.forEach(this::perform);
        look(state);
    }

    /// By acceptor: of whom it says at present that it does not hear them.
    public SortedMap<NodeName, SortedSet<NodeName>> unheard() {
        var state = journal.state();
        synchronized (doubts) {
            return doubts.unheard(state, clock.monotonicNanos());
        }
    }

    public void attest(String acceptor, long acceptorIncarnation, String node, long incarnation, Duration age) {
        var state = journal.state();
        var said = said(acceptor, acceptorIncarnation, age);
        synchronized (doubts) {
            doubts.attest(state, subject(node, incarnation), said);
        }
        look(state);
    }

    public void heard(String acceptor, String node, long incarnation) {
        synchronized (doubts) {
            doubts.heard(new NodeName(acceptor), subject(node, incarnation));
        }
    }

    /// Before [#dead] is told of it.
    public void tornDown(long incarnation, LossReason reason, String why) {
        synchronized (doubts) {
            doubts.tornDown(incarnation, reason, why);
        }
    }

    /// This node's own lease is suspended or has ended.
    public void ownLeaseExpired(LossReason reason) {
        synchronized (doubts) {
            doubts.ownLeaseExpired(reason);
        }
    }

    public void ownLeaseSuspended(long incarnation, long elapsedMillis) {
        synchronized (doubts) {
            doubts.ownLeaseSuspended(incarnation, clock.monotonicNanos() - elapsedMillis * 1_000_000);
        }
    }

    public void ownLeaseHeld() {
        synchronized (doubts) {
            doubts.ownLeaseHeld(clock.monotonicNanos());
        }
    }

    public void dead(String node, long incarnation, LossReason reason) {
        var state = journal.state();
        synchronized (doubts) {
            doubts.dead(state, subject(node, incarnation), reason);
        }
        look(state);
    }

    private Said said(String acceptor, long acceptorIncarnation, Duration age) {
        return new Said(new NodeName(acceptor), acceptorIncarnation, age.toMillis(), clock.monotonicNanos());
    }

    private static Subject subject(String node, long incarnation) {
        return new Subject(new NodeName(node), incarnation);
    }

    private Doubts.Leadership leadership() {
        var present = journal.leadership();
        return new Doubts.Leadership(present.leader(), present.mine(), present.term());
    }

    /// Also with every entry that is applied: who leads is asked only when somebody is suspected.
    private void look(State state) {
        boolean any;
        synchronized (doubts) {
            any = doubts.any(state);
        }
        if (any && journal.leads()) {
            var unanswered = unanswered();
            List<Deed> due;
            synchronized (doubts) {
                due = doubts.due(state, unanswered, clock.monotonicNanos());
            }
            due.forEach(this::perform);
        }
    }

    private Set<NodeName> unanswered() {
        var unanswered = new TreeSet<NodeName>();
        elections.followers().forEach((node, follower) -> {
            if (follower.heardMillisAgo() < 0 || follower.heardMillisAgo() >= answerMillis) {
                unanswered.add(node);
            }
        });
        return unanswered;
    }

    /// Whether something that is proposed now would be decided now.
    public boolean decides() {
        long heard = journal.leadership().heardMillisAgo();
        return heard >= 0 && heard < answerMillis;
    }

    /// For how long nothing can have run under that life of a node, in milliseconds; 0: that is not known.
    public long endedMillis(NodeName node, long incarnation) {
        var state = journal.state();
        synchronized (doubts) {
            return doubts.endedMillis(state, new Subject(node, incarnation), clock.monotonicNanos());
        }
    }

    private void perform(Deed deed) {
        switch (deed) {
            case Deed.Ask(var about) -> hands.ask(about.node().value(), about.incarnation());
            case Deed.StandAgainst(var leader) -> elections.standAgainst(leader);
            case Deed.Avoid avoid -> avoid(avoid);
            case Deed.Propose loss -> propose(loss);
        }
    }

    private void avoid(Deed.Avoid avoid) {
        var subject = avoid.about();
        LOG.warn("Node temporarily excluded from placement: node={} reason={}", subject.node(), avoid.why());
        journal.propose(Proposal.of(avoid.command())).whenComplete((outcome, failure) -> {
            if (failure != null) {
                LOG.info("Could not commit the unreachable-node report: node={} error={}", subject.node(),
                        failure.getMessage());
            }
            synchronized (doubts) {
                doubts.answered(subject);
            }
        });
    }

    private void propose(Deed.Propose loss) {
        var subject = loss.about();
        LOG.warn("Proposing node loss: node={} incarnation={}", subject.node(), subject.incarnation());
        LOG.debug("Evidence of node loss: node={} evidence={}", subject.node(), loss.evidence());
        journal.propose(Proposal.of(loss.command())).whenComplete((outcome, failure) -> {
            if (failure != null) {
                LOG.info("Could not commit the node loss yet: node={} error={}", subject.node(), failure.getMessage());
            } else if (outcome instanceof Outcome.Refused(var refusal)) {
                LOG.info("Node loss rejected: node={} reason={}", subject.node(), refusal.message());
            }
            synchronized (doubts) {
                doubts.answered(subject);
            }
        });
    }

    /// How many lives of nodes something is remembered about.
    int remembered() {
        synchronized (doubts) {
            return doubts.remembered();
        }
    }

    @Override
    public void close() {
        subscription.close();
    }
}
