package io.fci.core.replication;

import io.fci.core.command.Command;
import io.fci.core.replication.CopyGoals.RoleStep;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.Replication;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/// A node's daemon, with the real [CopySupervisor]. It has no lease: a host that the log has given up
/// keeps running on what it last knew, because the promise must hold without one.
final class ToyHost {
    private static final Replication.Secret SECRET = new Replication.Secret("secret");

    final NodeName name;
    final ToyCopy copy;
    /// The state that it has applied.
    State known;
    boolean powered = true;
    boolean cutOff;
    /// Its copy fails at every start.
    boolean exitsAtOnce;
    /// The programs that exit as soon as they are started.
    final Set<String> broken = new TreeSet<>();
    private final Consumer<Command> log;
    private long incarnation;
    private CopySupervisor supervisor;
    private Optional<CopyGoal> goal = Optional.empty();
    private List<Long> start = List.of();

    ToyHost(NodeName name, ToyCopy copy, State known, Consumer<Command> log) {
        this.name = name;
        this.copy = copy;
        this.known = known;
        this.log = log;
        this.supervisor = new CopySupervisor(name, 0);
        joined(known);
    }

    void joined(State state) {
        known = state;
        incarnation = state.nodes().get(name).life().last();
        copy.stop(false);
    }

    boolean isCurrent(State state) {
        return state.nodes().get(name).isUp() && state.nodes().get(name).life().last() == incarnation;
    }

    /// Forgets all that is not in the log or in the copy.
    void restartDaemon(long now) {
        supervisor = new CopySupervisor(name, now);
    }

    void stepCopy(Function<String, Optional<ToyCopy>> hosts) {
        goal.filter(_ -> copy.running).ifPresent(each -> copy.step(each, hosts));
    }

    void stepDaemon(long now) {
        if (!isCurrent(known)) {
            return;
        }
        for (var group : known.groups().ownedBy(name).toList()) {
            if (group.spec().role().isPresent()) {
                keepRole(group);
            } else {
                keepProcess(group, now);
            }
        }
        known.group(ToyCluster.DB).filter(_ -> copy.running).ifPresent(group -> {
            supervisor.observe(group, copy.status(), now);
            supervisor.report(known, group, SECRET, now).ifPresent(log);
            var current = stepOf(group);
            supervisor.changeOfSet(known, group, now).filter(_ -> current != RoleStep.STOPPED).ifPresent(log);
            supervisor.commitToRecord(known, group, now).ifPresent(log);
            goal = Optional.of(supervisor.goal(known, group, current));
        });
    }

    private static RoleStep stepOf(Group group) {
        return group.owner().filter(owner -> owner.intent() instanceof Ownership.Intent.Run).isPresent()
                ? RoleStep.STARTED
                : RoleStep.STOPPED;
    }

    private void keepRole(Group group) {
        var owner = group.owner().orElseThrow();
        var role = group.spec().role().orElseThrow().name();
        if (stepOf(group) == RoleStep.STOPPED) {
            if (!copy.running || supervisor.isDemoted(group)) {
                var stopped = group.resource(role);
                log.accept(new Command.Released(name, incarnation, group.name(), owner.epoch(),
                        stopped.phase() == ResourceState.Phase.ONLINE
                                ? List.of(new Command.StoppedResource(role, stopped.attempt(), 1))
                                : List.of(),
                        Optional.empty()));
            }
        } else if (!copy.running || supervisor.roleFailure(known, group).isPresent()) {
            report(group, role, new Command.Report.Failed("the copy has failed"));
        } else if (supervisor.isServing(group) && group.resource(role).phase() != ResourceState.Phase.ONLINE) {
            report(group, role, new Command.Report.Online());
        }
    }

    private void keepProcess(Group group, long now) {
        var owner = group.owner().orElseThrow();
        boolean isCopy = group.name().root().equals(ToyCluster.DB);
        var resource = group.spec().resources().getFirst();
        var state = group.resource(resource.name());
        if (owner.intent() instanceof Ownership.Intent.Stop) {
            stopIf(isCopy);
            log.accept(new Command.Released(name, incarnation, group.name(), owner.epoch()));
        } else if (state.abandoned()) {
            stopIf(isCopy);
        } else if (isCopy && !start.equals(List.of(owner.epoch(), (long) state.attempt()))) {
            start = List.of(owner.epoch(), (long) state.attempt());
            copy.stop(true);
            copy.start();
            stopIf(exitsAtOnce);
            goal = Optional.empty();
            restartDaemon(now);
        } else if (isCopy
                ? !copy.running
                : broken.contains(((ResourceKind.Process) resource.kind()).command().getFirst())) {
            report(group, resource.name(), new Command.Report.Failed("it has exited"));
        } else if (state.phase() != ResourceState.Phase.ONLINE) {
            report(group, resource.name(), new Command.Report.Online());
        }
    }

    private void stopIf(boolean isCopy) {
        if (isCopy) {
            copy.stop(true);
        }
    }

    private void report(Group group, ResourceName resource, Command.Report report) {
        log.accept(new Command.ReportResource(name, incarnation, group.name(), group.owner().orElseThrow().epoch(),
                resource,
                group.resource(resource).attempt(), report, 1));
    }
}
