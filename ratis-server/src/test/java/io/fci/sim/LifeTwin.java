package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.liveness.OwnLife;
import io.fci.core.liveness.OwnLife.Answer;
import io.fci.core.liveness.OwnLife.Deed;
import io.fci.core.liveness.OwnLife.Guard;
import io.fci.core.liveness.OwnLife.Reach;
import io.fci.core.liveness.ReplacementPlanner;
import io.fci.core.state.Conditions;
import io.fci.core.state.Feature;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.State;
import io.fci.core.state.Teardown;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseLossReason;
import io.fci.guard.protocol.ToDaemon;
import io.fci.node.RosterMessages;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The thread that keeps a node's life as [OwnLife] decides it: it waits while it asks, and news wait for it.
final class LifeTwin {
    private static final String THREAD = "node-life";

    private final World world;
    private final Host host;
    private final DaemonTwin daemon;
    private final OwnLife life;
    private final ReplacementPlanner replacement;
    private final ArrayDeque<Runnable> news = new ArrayDeque<>();
    /// By the guard, when it said welcome.
    private long held;
    private boolean asking;
    private long naps;
    private long reportedEarly;
    private long refusalsNotBefore = Long.MIN_VALUE;

    LifeTwin(World world, Host host, DaemonTwin daemon) {
        this.world = world;
        this.host = host;
        this.daemon = daemon;
        this.life = new OwnLife(host.name);
        this.replacement = new ReplacementPlanner(host.name);
        daemon.replica.follow(_ -> news(() -> {}));
    }

    void ready() {
        news(life::ready);
    }

    void welcome(UUID uuid, long holds, List<String> voters) {
        news(() -> {
            held = holds;
            life.welcome(new Guard(uuid.toString(), host.profile.word(), false, List.of(), voters), holds);
        });
    }

    void leaseLost(long incarnation) {
        news(() -> life.lost(incarnation));
    }

    void tornDown(ToDaemon.TornDown m) {
        news(() -> life.tornDown(new Teardown(m.incarnation(), m.why(), List.of(), DaemonTwin.reason(m.reason()))));
    }

    void reach(ToDaemon.Reach m) {
        news(() -> life.reach(new Reach(m.majority(), m.unanswered())));
    }

    void acknowledged(ToDaemon.Heard m) {
        if (m.node().equals(host.name.value())) {
            news(() -> life.acknowledged(m.incarnation()));
        }
    }

    void counts(ToDaemon.Counts m) {
        news(() -> life.counts(m.incarnation(), m.version()));
    }

    void refusedBy(ToDaemon.RefusedBy m) {
        news(() -> replacement.refused(new NodeName(m.acceptor()), m.incarnation(), host.clock.millis()));
    }

    void shuttingDown() {
        news(replacement::shuttingDown);
    }

    void diskStalled(boolean stalled) {
        news(() -> life.diskStalled(stalled));
    }

    void superseded() {
        news(life::superseded);
    }

    void disconnected() {
        news(life::disconnected);
    }

    private void news(Runnable take) {
        daemon.alive.now(THREAD, () -> {
            news.add(take);
            work();
        });
    }

    private void work() {
        if (asking) {
            return;
        }
        while (!news.isEmpty()) {
            news.remove().run();
        }
        step();
    }

    private void nap(long millis) {
        long nap = ++naps;
        daemon.alive.after(THREAD, millis * Timeline.MILLI, () -> {
            if (nap == naps && !asking) {
                life.quiet();
                work();
            }
        });
    }

    private void goOn(long millis) {
        asking = false;
        if (news.isEmpty()) {
            nap(millis);
        } else {
            work();
        }
    }

    private long ended(long incarnation) {
        return daemon.losses.endedMillis(host.name, incarnation);
    }

    private State state() {
        return daemon.replica.state();
    }

    private void step() {
        switch (life.next(state(), daemon.replica.decides(), host.clock.millis())) {
            case Deed.Rest(var millis) -> nap(millis);
            case Deed.Inform(var roster) -> {
                deliver(() -> daemon.line()
                        .ifPresent(to -> to.toGuard(() -> to.guard.view(to, RosterMessages.of(roster)))));
                step();
            }
            case Deed.Live(var incarnation, var counts) -> {
                counts.ifPresent(report -> deliver(() -> daemon.replica.propose(Proposal.of(report), _ -> {})));
                life.attended(state(), host.clock.millis())
                        .ifPresent(report -> daemon.replica.propose(Proposal.of(report), _ -> {}));
                replacement.next(state(), incarnation, host.clock.millis()).ifPresent(this::replace);
                reportRefusals(incarnation);
                if (!world.keeps(Rule.A_REPORT_FOLLOWS_THE_LEASE) && reportedEarly != state().voterVersion()) {
                    reportedEarly = state().voterVersion();
                    daemon.replica.propose(Proposal.of(new Command.Counts(host.name, incarnation, reportedEarly)),
                            _ -> {});
                }
                nap(OwnLife.IDLE_MILLIS);
            }
            case Deed.Adopt adoption -> adopt(adoption);
            case Deed.CheckPredecessor(var incarnation) -> {
                daemon.tellGuard(to -> to.guard.ask(to, host.name, incarnation));
                step();
            }
            case Deed.Ask request -> {
                asking = true;
                daemon.replica.propose(Proposal.of(request.command(List.of(), ended(request.last().last()))),
                        outcome -> goOn(life.asked(request,
                                outcome.filter(Outcome.Refused.class::isInstance).isPresent(), state(),
                                host.clock.millis())));
            }
            case Deed.SayOver over -> {
                if (world.keeps(Rule.WHO_IS_AWAITED_SAYS_THAT_IT_IS_OVER)
                        || state().node(host.name).filter(Node::isUp).isPresent()) {
                    daemon.replica.propose(Proposal.of(over.command("nobody answers it", ended(over.incarnation()))),
                            _ -> {});
                }
                nap(OwnLife.AGAIN_MILLIS);
            }
            case Deed.StayOut _ -> nap(OwnLife.IDLE_MILLIS);
            case Deed.RefuseLease refusal -> {
                // A founder that was down while the members changed waits for its migration.
                if (!state().membership().changed()) {
                    throw new IllegalStateException(refusal.reason());
                }
                nap(OwnLife.IDLE_MILLIS);
            }
            case Deed.End() -> host.replaceDaemon();
        }
    }

    /// The only one of a node's warnings that is modelled.
    private void reportRefusals(long incarnation) {
        long now = host.clock.millis();
        var conditions = Conditions.NONE.withRefusedBy(replacement.refusingVoters(incarnation, now));
        if (Feature.SAFE_REJOINS.isIn(state()) && now >= refusalsNotBefore && state().node(host.name)
                .filter(node -> node.life().last() == incarnation && !node.health().conditions().equals(conditions))
                .isPresent()) {
            refusalsNotBefore = now + OwnLife.IDLE_MILLIS;
            daemon.replica.propose(
                    Proposal.of(new Command.ReportConcerns(host.name, incarnation, List.of(), Optional.of(conditions))),
                    _ -> {});
        }
    }

    private void replace(ReplacementPlanner.Action action) {
        switch (action) {
            case ReplacementPlanner.Action.Propose(var command) ->
                daemon.replica.propose(Proposal.of(command), _ -> {});
            case ReplacementPlanner.Action.GiveUp(var why) ->
                daemon.tellGuard(to -> to.guard.giveUp(to, LeaseLossReason.REFUSED_BY_VOTER, why));
        }
    }

    /// Sends a roster or a report: at once, or under a fault late or never.
    private void deliver(Runnable send) {
        if (!host.areReportsDisturbed()) {
            send.run();
        } else if (world.extras.oneIn(2)) {
            daemon.alive.after(new Object(), world.extras.between(0, 10 * Timeline.SECOND), send);
        }
    }

    private void adopt(Deed.Adopt adoption) {
        boolean presumes = held != 0 && !world.keeps(Rule.WHAT_IS_HELD_IS_TAKEN_UP);
        if (presumes || !world.keeps(Rule.A_NEW_LIFE_WAITS_FOR_THE_LAST)) {
            var last = state().node(host.name).orElseThrow().life();
            daemon.replica.propose(Proposal.of(new Deed.Ask(host.name, adoption.guard(), last, Optional.empty(), false)
                    .command(List.of(), 0)), _ -> {});
        }
        asking = true;
        var answer = new Adoption(adoption);
        var line = daemon.line();
        if (line.isEmpty()) {
            answer.run();
            return;
        }
        daemon.awaiting(answer);
        var to = line.get();
        host.adopting();
        boolean accepts = world.keeps(Rule.EVERY_GUARD_IS_AN_ACCEPTOR) || state().voters().contains(host.name);
        var request = new HandsRequest.Adopt(UUID.fromString(adoption.guard().uuid()), adoption.incarnation(),
                accepts ? adoption.acceptor() : 0, RosterMessages.of(adoption.roster()));
        to.toGuard(() -> to.guard.adopt(to, request,
                said -> daemon.alive.now(THREAD, () -> answer.said(answer(said)))));
    }

    private static Answer answer(HandsAnswer said) {
        return said instanceof HandsAnswer.Refused no
                ? no.reason() == HandsReason.SUPERSEDED ? Answer.SUPERSEDED : Answer.NEVER
                : Answer.YES;
    }

    /// The guard's answer; when the line ends before, nobody knows.
    private final class Adoption implements Runnable {
        private final Deed.Adopt adoption;
        private boolean over;

        Adoption(Deed.Adopt adoption) {
            this.adoption = adoption;
        }

        @Override
        public void run() {
            end(Answer.UNKNOWN);
        }

        void said(Answer answer) {
            daemon.answered(this);
            end(answer);
        }

        private void end(Answer answer) {
            if (!over) {
                over = true;
                goOn(life.answered(adoption, answer, host.clock.millis()));
            }
        }
    }

}
