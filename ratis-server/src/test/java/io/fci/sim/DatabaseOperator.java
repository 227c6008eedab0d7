package io.fci.sim;

import io.fci.core.command.Command;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.Sorted;
import io.fci.core.state.Takeover;
import io.fci.core.status.GroupStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/// Creates and operates the groups of a run with replicated data: the database, a service on every node, and one
/// group that follows each of them.
final class DatabaseOperator {
    private static final GroupName PROXY = new GroupName("proxy");

    private final Database database;
    private final World world;
    private final Dice dice;
    private final Operator operator;
    private final Replicated.Policy policy;
    private final Takeover takeover;
    private final SortedMap<GroupName, GroupSpec> groups = new TreeMap<>();

    DatabaseOperator(Database database) {
        this.database = database;
        this.world = database.world;
        this.dice = database.dice;
        this.operator = new Operator(world);
        int minCopies = world.keeps(Rule.R8_THE_SET_KEEPS_ITS_MINIMUM) ? database.minCopies : 1;
        boolean byDefault = database.asynchronous || (minCopies == database.layout.copies() - 1 && dice.oneIn(2));
        this.policy = new Replicated.Policy(node(), byDefault ? OptionalInt.empty() : OptionalInt.of(minCopies),
                Replicated.Policy.STANDBY_TIMEOUT_MILLIS, database.asynchronous);
        this.takeover = world.outfit.takeover(dice);
        groups.put(Database.GROUP, databaseSpec());
        if (dice.oneIn(3)) {
            groups.put(PROXY, processSpec().withEveryNode(true));
            groups.put(new GroupName("web"), followerSpec(PROXY, GroupRequirement.Where.SAME_NODE));
            groups.put(new GroupName("reader"), followerSpec(Database.GROUP, GroupRequirement.Where.STANDBY));
        }
        operator.configure();
    }

    /// Asks for all groups to exist and be online, and for all nodes to take groups.
    ///
    /// @return whether the log has that already
    boolean restore() {
        var state = world.log.newest();
        var commands = new ArrayList<Command>();
        groups.forEach((name, spec) -> {
            var group = state.group(name);
            if (group.isEmpty()) {
                commands.add(new Command.CreateGroup(name, spec, Sorted.empty(), Group.Desired.ONLINE));
            } else if (group.get().desired() == Group.Desired.OFFLINE) {
                commands.add(new Command.BringOnline(name, Optional.empty(), OptionalLong.empty()));
            }
        });
        state.nodes().values().stream().filter(node -> node.pauseState().paused().isPresent())
                .filter(node -> !world.host(node.name()).isShuttingDown())
                .forEach(node -> commands.add(new Command.ResumeNode(node.name(), Command.ResumeNode.Back.STAY)));
        commands.forEach(this::request);
        return commands.isEmpty();
    }

    void act() {
        restore();
        if (database.asynchronous && dice.oneIn(4)) {
            acceptLossIfBlocked();
        }
        switch (dice.roll(12)) {
            case 0 -> takeOffline(dice.pick(List.copyOf(groups.keySet())));
            case 1, 2 -> drain(node());
            case 3, 4 -> request(new Command.RebuildCopy(Database.GROUP, node()));
            case 5 -> update(Database.GROUP, databaseSpec());
            case 6 -> update(PROXY, processSpec().withEveryNode(true));
            case 7 -> request(new Command.ActOnResource(Database.GROUP,
                    groups.get(Database.GROUP).role().orElseThrow().name(), Command.ActOnResource.Act.RESTART,
                    dice.oneIn(2)));
            default -> move(node());
        }
    }

    void takeOffline(GroupName name) {
        request(new Command.TakeOffline(name, OptionalLong.empty()));
    }

    void drain(NodeName node) {
        request(new Command.DrainNode(node, "work", Optional.empty(), dice.oneIn(4),
                database.asynchronous && dice.oneIn(4), 2));
    }

    /// Only while all nodes are up: the loss of the quorum would be a fault of the remaining node.
    void shutDown(Host host) {
        if (world.hosts().stream().allMatch(each -> !each.isShuttingDown() && each.daemon().isPresent()
                && world.log.newest().nodes().get(each.name).isUp())) {
            host.reboot(() -> {});
        }
    }

    void acceptLossIfBlocked() {
        if (GroupStates.of(database.group()) == GroupStates.GroupState.BLOCKED) {
            request(new Command.AcceptDataLoss(Database.GROUP, node(), OptionalLong.empty()));
        }
    }

    /// Rebuilds them after a while, in which they could be overwritten wrongly. If all other disks are empty, only an
    /// override can start the group.
    void resolveKeptCopies() {
        var group = database.group();
        if (database.asynchronous && group.replication().isAdopted() && database.disks().stream()
                .allMatch(disk -> disk.dataId().isEmpty() || group.replication().copy(disk.host.name).isKept())) {
            acceptLossIfBlocked();
        }
        group.replication().copies().forEach((node, copy) -> {
            if (copy.isKept() && group.owner().isPresent() && database.disk(node).program().isPresent()
                    && dice.oneIn(10)) {
                request(new Command.RebuildCopy(Database.GROUP, node));
            }
        });
    }

    void move(NodeName to) {
        request(new Command.MoveGroup(Database.GROUP, Optional.of(to), Optional.empty(), OptionalLong.empty(), false));
    }

    private void update(GroupName name, GroupSpec spec) {
        request(new Command.UpdateGroup(name, spec, Sorted.empty(), OptionalLong.empty(), true, false));
    }

    private void request(Command command) {
        world.note("the operator requests " + command.getClass().getSimpleName());
        operator.ask(command, 1);
    }

    private NodeName node() {
        return dice.pick(database.disks()).host.name;
    }

    /// Two results usually differ in a way that restarts the copies.
    private GroupSpec databaseSpec() {
        var role = Operator.resource("data", List.of(), new Replicated(engine(), policy));
        var address = Operator.resource("ip", Operator.needs("data"), new ResourceKind.IpAddress(Database.ADDRESS, 24,
                Optional.empty(), ResourceKind.Announce.DEFAULT, true));
        var nodes = database.layout == CopyLayout.TWO_OF_THREE_HOSTS
                ? database.disks().stream().map(disk -> disk.host.name).toList()
                : List.<NodeName>of();
        return spec(List.of(role, address), takeover).withNodes(nodes, List.of());
    }

    private Replicated.Engine engine() {
        if (database.asynchronous && !database.isRedis()) {
            return new Replicated.Postgresql("15/main", "", "/opt/postgresql" + dice.roll(10), "", "postgres", 0);
        }
        return new Replicated.Driven(program(),
                database.isRedis() ? Replicated.Driven.REDIS : List.of("/usr/bin/driver"));
    }

    private GroupSpec processSpec() {
        return spec(List.of(Operator.resource("app", List.of(), program())), Takeover.LEASE);
    }

    private GroupSpec followerSpec(GroupName required, GroupRequirement.Where where) {
        return spec(processSpec().resources(), takeover)
                .withRequires(List.of(new GroupRequirement.OnlineGroup(required, where)));
    }

    private static GroupSpec spec(List<ResourceSpec> resources, Takeover takeover) {
        return new GroupSpec(List.of(), List.of(), new GroupSpec.FailoverPolicy(OptionalInt.of(5), 30_000), resources,
                "", takeover);
    }

    private ResourceKind.Process program() {
        return new ResourceKind.Process(List.of("/usr/bin/server" + dice.roll(10)), Sorted.empty(), Optional.empty(),
                Optional.empty(), ResourceKind.Process.SIGTERM);
    }
}
