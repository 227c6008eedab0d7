package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.command.Evidence;
import io.fci.core.placement.Deadlines;
import io.fci.core.state.ChildGroups;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.Feature;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.Ownership;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.status.CopyStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Generates the commands for a replicated group, a group on every node, and a group that requires their copies. Most
/// commands are progress, because it takes about twenty in the right order to bring three copies in sync.
record PlausibleCopies(Random random, State state) {
    private static final GroupName DATABASE = new GroupName("db");
    private static final GroupName PROXY = new GroupName("proxy");
    private static final GroupName FRONT = new GroupName("front");

    /// Empty when it is another generator's turn.
    Optional<Command> next() {
        if (!Feature.COPIES.isIn(state)) {
            return random.nextInt(20) == 0 ? Optional.of(define(pick(List.of(DATABASE, PROXY)))) : Optional.empty();
        }
        var due = Stream.of(DATABASE, PROXY, FRONT).flatMap(name -> state.group(name).stream())
                .flatMap(group -> CopyProgress.due(state, group).stream()).toList();
        if (!due.isEmpty() && random.nextInt(5) > 0) {
            return Optional.of(pick(due));
        }
        return switch (random.nextInt(12)) {
            case 0 -> Optional.of(define(pick(List.of(DATABASE, PROXY, PROXY, FRONT))));
            case 1, 2, 3 -> repair();
            case 4, 5, 6, 7 -> Optional.of(state.group(DATABASE).filter(group -> group.spec().role().isPresent())
                    .map(this::disturb).orElseGet(() -> define(DATABASE)));
            default -> Optional.empty();
        };
    }

    private Command define(GroupName name) {
        var spec = Words.spec(Words.of(definition(name)));
        return state.group(name).isEmpty()
                ? new Command.CreateGroup(name, spec, Sorted.empty(), Group.Desired.ONLINE)
                : new Command.UpdateGroup(name, spec, Sorted.empty(), OptionalLong.empty(), true, false);
    }

    private String definition(GroupName name) {
        if (name.equals(PROXY)) {
            return "every-node resources proxy=run:proxy" + random.nextInt(3);
        }
        if (name.equals(FRONT)) {
            return "requires " + pick(List.of("local:proxy", "standby:db")) + " resources ip=10.77.0.81/24";
        }
        var hosts = state.nodes().values().stream().filter(node -> !node.witness()).map(node -> node.name().value())
                .limit(pick(List.of(2, 3, 3, 3, 4))).toList();
        var data = pick(List.of("postgresql:@", "postgresql:@", "postgresql:@:1", "postgresql:@:2", "redis:@:async"));
        return "owners " + String.join(" ", hosts) + " resources data=" + data.replace("@", pick(hosts))
                + " ip=10.77.0.80/24<-data";
    }

    /// Undoes what would keep the copies from running for the rest of the log.
    private Optional<Command> repair() {
        var repairs = new ArrayList<Command>();
        for (var node : state.nodes().values()) {
            if (!node.isUp() || !node.networks().contains("10.77.0.0/24")) {
                repairs.add(new Command.GuardUp(node.name(), "guard", node.life().last(), "lan", List.of(),
                        List.of("10.77.0.0/24")));
            } else if (node.pauseState().paused().isPresent()) {
                repairs.add(new Command.ResumeNode(node.name(), Command.ResumeNode.Back.STAY));
            }
        }
        state.group(DATABASE).filter(group -> group.desired() == Group.Desired.OFFLINE)
                .ifPresent(_ -> repairs.add(new Command.BringOnline(DATABASE, Optional.empty(), OptionalLong.empty())));
        Deadlines.next(state).stream().filter(deadline -> deadline <= state.clusterTime())
                .forEach(_ -> repairs.add(new Command.TimePassed(new TreeSet<>())));
        return repairs.isEmpty() ? Optional.empty() : Optional.of(pick(repairs));
    }

    private Command disturb(Group group) {
        var node = pick(List.copyOf(state.nodes().keySet()));
        var child = ChildGroups.on(state, group, node).filter(each -> each.owner().isPresent());
        if (child.isPresent() && random.nextInt(5) == 0) {
            return random.nextInt(4) == 0 ? failure(child.get()) : arbitraryReport(group, child.get());
        }
        if (group.owner().isEmpty()) {
            return new Command.AcceptDataLoss(DATABASE, node,
                    random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(1));
        }
        var owner = group.owner().orElseThrow();
        if (owner.intent() instanceof Ownership.Intent.Stop) {
            return CopyProgress.prepared(group);
        }
        long version = group.replication().version() - (random.nextInt(6) == 0 ? 1 : 0);
        return switch (random.nextInt(11)) {
            case 0, 1, 2 -> new Command.NodeLost(owner.node(), owner.incarnation(), new Evidence.Dead("it crashed"));
            case 3 -> Feature.ROLLING_RESTARTS.isIn(state) && random.nextBoolean()
                    ? new Command.ActOnResource(DATABASE, group.spec().role().orElseThrow().name(),
                            Command.ActOnResource.Act.RESTART,
                            Feature.RESTARTS_IN_PLACE.isIn(state) && random.nextBoolean())
                    : failure(group);
            case 4 -> new Command.RebuildCopy(DATABASE, node);
            case 5 -> CopyStates.keepsLastWrites(state, group)
                    ? new Command.SetMember(DATABASE, node, version, Optional.empty())
                    : new Command.ConfirmCopy(DATABASE, node, version);
            case 6, 7 -> CopyProgress.set(group, version, random.nextBoolean(),
                    group.replication().members().keySet().stream().filter(each -> !each.equals(node)).toList());
            case 8 -> new Command.RecordCommit(DATABASE, owner.node(), version, 1 + random.nextInt(2));
            default -> new Command.MoveGroup(DATABASE, Optional.empty(), Optional.empty(), OptionalLong.empty(), false);
        };
    }

    private static Command failure(Group group) {
        return CopyProgress.ofResource(group, group.resources().firstKey(), new Command.Report.Failed("exit 1"));
    }

    private Command arbitraryReport(Group group, Group child) {
        var dataId = CopyProgress.dataId(group, ChildGroups.nodeOf(child));
        return CopyProgress.report(group, child, pick(List.of(CopyReport.Phase.values())),
                pick(List.of(dataId, dataId, "", "restored" + state.revision())), Optional.empty(),
                new CopyReport.Details(5432, random.nextInt(2) * 2L * CopyReport.MAX_BACKLOG_BYTES,
                        random.nextBoolean(),
                        "digest" + random.nextInt(2), pick(List.of("", "the disk is slow")),
                        CopyStates.keepsLastWrites(state, group) && random.nextBoolean(),
                        Optional.of(new FinalPosition(new CopyPosition(group.replication().term().number(), 2),
                                pick(List.of(FinalPosition.Persistence.values()))))
                                .filter(_ -> CopyStates.keepsLastWrites(state, group) && random.nextBoolean()),
                        Feature.VOLUME_PROBES.isIn(state)
                                ? pick(List.of(CopyReport.Volume.values()))
                                : CopyReport.Volume.WORKS,
                        CopyFacts.NONE.withPersistence(Optional.of(pick(List.of(FinalPosition.Persistence.values())))
                                .filter(_ -> Feature.COPY_FACTS.isIn(state)))));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
