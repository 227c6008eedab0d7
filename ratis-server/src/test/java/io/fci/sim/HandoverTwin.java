package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.command.Proposal;
import io.fci.core.liveness.GroupHandoverPlanner;
import io.fci.core.liveness.GroupHandoverPlanner.Action;
import io.fci.core.liveness.GroupHandoverPlanner.Epoch;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.StopReason;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.ToDaemon;

/// Carries out the decisions of the real [GroupHandoverPlanner].
final class HandoverTwin {
    private final DaemonTwin daemon;
    private final GroupHandoverPlanner planner = new GroupHandoverPlanner();

    HandoverTwin(DaemonTwin daemon) {
        this.daemon = daemon;
    }

    void unattended(ToDaemon.Unattended m) {
        var report = new Command.ReportUnattended(new NodeName(m.node()), m.incarnation(),
                DaemonTwin.reason(m.reason()), m.why());
        var replica = daemon.replica;
        planner.unattended(replica.state(), report, replica.leads() && replica.decides(), now()).forEach(this::perform);
    }

    void released(ToDaemon.Released m) {
        var group = m.group();
        var epoch = new Epoch(new NodeName(m.node()), group.incarnation(), new GroupName(group.group()), group.epoch());
        planner.released(daemon.replica.state(), epoch, StopReason.valueOf(m.reason().name()), now())
                .forEach(this::perform);
    }

    private void perform(Action action) {
        switch (action) {
            case Action.Propose proposal ->
                daemon.replica.propose(Proposal.of(proposal.command()), _ -> planner.answered(proposal));
            case Action.ConfirmQuorum(var node) -> daemon.replica.propose(Proposal.of(new Command.Barrier()),
                    outcome -> planner.confirmed(node, outcome.map(_ -> daemon.replica.state()), now())
                            .forEach(this::askGuard));
        }
    }

    private void askGuard(Epoch epoch) {
        daemon.tellGuard(to -> to.guard.askForHandOver(to, epoch.node(),
                new Claim(epoch.incarnation(), epoch.group().value(), epoch.epoch())));
    }

    private long now() {
        return daemon.host.clock.millis();
    }
}
