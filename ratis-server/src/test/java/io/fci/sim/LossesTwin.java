package io.fci.sim;

import io.fci.core.command.Proposal;
import io.fci.core.liveness.Doubts;
import io.fci.core.liveness.Doubts.Deed;
import io.fci.core.liveness.Doubts.Said;
import io.fci.core.liveness.Doubts.Subject;
import io.fci.core.state.LossReason;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.guard.protocol.ToDaemon;
import java.util.List;

/// Carries the words of the guards to the daemon's [Doubts], and does what they say.
final class LossesTwin {
    private final World world;
    private final Host host;
    private final DaemonTwin daemon;
    private final Doubts doubts;

    LossesTwin(World world, Host host, DaemonTwin daemon) {
        this.world = world;
        this.host = host;
        this.daemon = daemon;
        this.doubts = new Doubts(host.name, host.clock.now());
        daemon.replica.follow(this::look);
        daemon.replica.whenLeading(this::leading);
    }

    void silent(ToDaemon.Silent m) {
        var about = subject(m.node(), m.incarnation());
        for (var said : words(about, m.acceptor(), m.acceptorIncarnation(), m.ageMillis())) {
            if (!world.keeps(Rule.SILENCE_IS_NO_EVIDENCE)) {
                doubts.attest(state(), about, said);
                look(state());
            }
            doubts.silent(state(), leadership(), about, said).forEach(this::perform);
        }
    }

    void attest(ToDaemon.Attest m) {
        var about = subject(m.node(), m.incarnation());
        words(about, m.acceptor(), m.acceptorIncarnation(), m.ageMillis())
                .forEach(said -> doubts.attest(state(), about, said));
        look(state());
    }

    void heard(ToDaemon.Heard m) {
        doubts.heard(new NodeName(m.acceptor()), subject(m.node(), m.incarnation()));
    }

    void tornDown(ToDaemon.TornDown m) {
        doubts.tornDown(m.incarnation(), DaemonTwin.reason(m.reason()), m.why());
    }

    void ownLeaseExpired(LossReason reason) {
        doubts.ownLeaseExpired(reason);
    }

    void ownLeaseSuspended(ToDaemon.Suspended m) {
        doubts.ownLeaseSuspended(m.incarnation(), host.clock.now() - m.elapsedMillis() * Timeline.MILLI);
    }

    void ownLeaseHeld() {
        doubts.ownLeaseHeld(host.clock.now());
    }

    void dead(ToDaemon.Dead m) {
        doubts.dead(state(), subject(m.node(), m.incarnation()), DaemonTwin.reason(m.reason()));
        look(state());
    }

    long endedMillis(NodeName node, long incarnation) {
        return doubts.endedMillis(state(), new Subject(node, incarnation), host.clock.now());
    }

    private static Subject subject(String node, long k) {
        return new Subject(new NodeName(node), k);
    }

    private void leading() {
        doubts.leading(state(), leadership(), host.clock.now()).forEach(this::perform);
        look(state());
    }

    /// Where a majority need not say it, each word counts for one more acceptor.
    private List<Said> words(Subject about, String acceptor, long a, long age) {
        var said = new Said(new NodeName(acceptor), a, age, host.clock.now());
        if (world.keeps(Rule.LOSS_NEEDS_A_MAJORITY)) {
            return List.of(said);
        }
        return state().nodes().values().stream()
                .filter(other -> !other.name().equals(said.acceptor()) && !other.name().equals(about.node()))
                .findFirst()
                .flatMap(other -> other.guard().map(Node.Acceptor::incarnation)
                        .map(its -> List.of(said, new Said(other.name(), its, age, host.clock.now()))))
                .orElse(List.of(said));
    }

    private State state() {
        return daemon.replica.state();
    }

    private Doubts.Leadership leadership() {
        return new Doubts.Leadership(daemon.replica.leader(), daemon.replica.leads(), daemon.replica.term());
    }

    private void look(State state) {
        if (doubts.any(state) && daemon.replica.leads()) {
            doubts.due(state, daemon.replica.unanswered(), host.clock.now()).forEach(this::perform);
        }
    }

    private void perform(Deed deed) {
        switch (deed) {
            case Deed.Ask(var about) ->
                daemon.line().ifPresent(to -> to.toGuard(() -> to.guard.ask(to, about.node(), about.incarnation())));
            case Deed.StandAgainst(var leader) -> daemon.replica.standAgainst(leader);
            case Deed.Avoid avoid -> daemon.replica.propose(Proposal.of(avoid.command()),
                    _ -> doubts.answered(avoid.about()));
            case Deed.Propose loss -> daemon.replica.propose(Proposal.of(loss.command()),
                    _ -> doubts.answered(loss.about()));
        }
    }
}
