package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.command.Command.ChangeAccess;
import io.fci.core.command.Command.Report;
import io.fci.core.command.Entry;
import io.fci.core.command.Evidence;
import io.fci.core.command.Proposal;
import io.fci.core.command.UpdateMask;
import io.fci.core.membership.VoterChangePlanner;
import io.fci.core.membership.VoterStep;
import io.fci.core.placement.LeaseRefusals;
import io.fci.core.state.Access;
import io.fci.core.state.AddressRoute;
import io.fci.core.state.AddressRouting;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.Conditions;
import io.fci.core.state.Downtime;
import io.fci.core.state.Event;
import io.fci.core.state.Feature;
import io.fci.core.state.FileSystem;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.HealthCheck;
import io.fci.core.state.Message;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.Ownership;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.Requests;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.ResourceState;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// A random log for the recordings of a release. It mixes [PlausibleCommands] with what they leave out: members, users,
/// notifications, requirements, probes, routes, storage, masks and preconditions. The last part adds
/// [PlausibleCopies].
public final class MixedLog {
    private static final long WALL = 1_700_000_000_000L;
    private static final int COMMANDS = 240;

    private final Random random;
    private final List<Entry> entries = new ArrayList<>();
    private State state = State.EMPTY;

    private MixedLog(long seed) {
        random = new Random(seed);
    }

    /// Every fourth cluster spends its first commands at the previous feature level.
    public static History of(int seed) {
        var log = new MixedLog(seed);
        CommandSequences.allUp(3 + seed % 3).entries().forEach(log::append);
        if (seed % 4 == 3) {
            log.propose(new Command.RaiseLevel(Feature.NEWEST - 1));
            log.run(COMMANDS / 4, log::nextWithCopies);
        }
        log.propose(new Command.RaiseLevel(Feature.NEWEST));
        log.state.nodes().values().forEach(node -> log.propose(log.enrol(node)));
        log.run(COMMANDS, log::next);
        log.run(COMMANDS, log::nextWithCopies);
        return new History(log.entries);
    }

    private void run(int commands, Supplier<Command> generator) {
        // PlausibleCommands needs two nodes.
        for (int i = 0; i < commands && state.nodes().size() > 1; i++) {
            var command = generator.get();
            if (!(command instanceof Command.RemoveNode) || state.nodes().size() > 3) {
                propose(command);
            }
        }
    }

    private void propose(Command command) {
        long time = state.clusterTime() + random.nextInt(random.nextInt(30) == 0 ? 600_000 : 500);
        var request = maybe(new Proposal.Request("r" + random.nextInt(2_000), CommandSequences.digest(command)));
        var target = command instanceof Command.MoveGroup move
                ? state.group(move.group()).map(group -> new Proposal.Target(group.name(),
                        random.nextInt(4) == 0 ? maybe("another") : Optional.of(group.uid())))
                : Optional.<Proposal.Target>empty();
        append(new Entry(time, WALL + time, List.of(new Proposal(request, "alice", command, target))));
    }

    private void append(Entry entry) {
        entries.add(entry);
        state = Cluster.apply(state, entry).state();
    }

    private Command nextWithCopies() {
        return new PlausibleCopies(random, state).next().orElseGet(this::next);
    }

    private Command mereRecord(Node node) {
        return state.revision() % 2 == 0
                ? new Command.RecordRefusal(new Requests.Refused("NOT_FOUND", "there is no such group"))
                : new Command.RecordBackup(node.name());
    }

    private Command next() {
        var node = pick(state.nodes().values());
        return switch (random.nextInt(20)) {
            case 0 -> random.nextInt(6) == 0 ? mereRecord(node) : access();
            case 1 -> state.groups().isEmpty() || random.nextInt(4) > 0 ? notification() : rename();
            case 2, 3 -> membership(node);
            case 4, 5 -> leaderStep().orElseGet(this::plausible);
            case 6, 7, 8, 9, 10, 11, 12 -> state.groups().isEmpty()
                    ? plausible()
                    : report(node, pick(state.groups().values()));
            default -> plausible();
        };
    }

    private Command plausible() {
        return switch (new PlausibleCommands(random, state).next()) {
            case Command.CreateGroup c -> new Command.CreateGroup(c.group(), extend(c.spec()), c.labels(), c.desired());
            case Command.UpdateGroup c -> new Command.UpdateGroup(c.group(), extend(c.spec()), c.labels(),
                    c.generation(), c.allowDisruption(), c.defer())
                    .withMask(maybe(new UpdateMask(some(List.of(UpdateMask.Part.values())), some(List.of("tier")))));
            case Command.DrainNode c -> new Command.DrainNode(c.node(), c.reason(), c.target(), c.keepGroups(),
                    random.nextBoolean(), 2, random.nextBoolean(), condition(c));
            case Command.GuardUp c -> new Command.GuardUp(c.node(), c.guardUuid(), c.previousIncarnation(), c.profile(),
                    c.concerns(), c.networks(), c.tunnels(), c.teardown(), random.nextInt(2) * 700L,
                    random.nextInt(8) == 0,
                    Optional.of(new Downtime(state.clusterTime(), 60_000)).filter(_ -> random.nextInt(8) == 0));
            case Command.NodeLost(var node, var incarnation, Evidence.Attests attests) when random.nextInt(4) == 0 ->
                new Command.NodeLost(node, incarnation, new Evidence.Attests(attests.acceptors(), 900, 500));
            case Command.ChangeSettings c when random.nextBoolean() ->
                new Command.ChangeSettings(Sorted.with(c.values(), ClusterSetting.COLD_START_WAIT, 10_000L));
            case Command other -> other;
        };
    }

    private GroupSpec extend(GroupSpec spec) {
        var resources = new ArrayList<>(spec.resources().stream().map(this::extend).toList());
        if (!resources.isEmpty() && random.nextInt(3) == 0) {
            resources.add(new ResourceSpec(new ResourceName("disk" + resources.size()), List.of(),
                    resources.getFirst().policy(), storage()));
        }
        if (random.nextInt(6) == 0) {
            resources.add(new ResourceSpec(new ResourceName("unit" + resources.size()), List.of(),
                    ResourcePolicy.DEFAULT, new ResourceKind.SystemdUnit(pick(List.of("web.service", "job.timer")))));
        }
        return spec.withResources(resources).withRequires(random.nextBoolean()
                ? List.of()
                : requirements());
    }

    private List<GroupRequirement> requirements() {
        return random.nextInt(4) == 0
                ? List.of(new NodeRequirement(new NodeRequirement.Link("eth3"), 1_000, 3_000, 3, 2, false,
                        maybe("uplink"), 20 * random.nextInt(3)))
                : Words.requirements(pick(List.of("eth1", "eth1!", "eth2,eth1!", "group:sql", "group:mail,eth1")));
    }

    private ResourceSpec extend(ResourceSpec resource) {
        if (random.nextInt(3) > 0) {
            return resource;
        }
        if (resource.kind() instanceof ResourceKind.IpAddress ip) {
            var route = new AddressRoute("192.0.2.0/24", maybe("10.77.0.1"), Optional.empty(),
                    OptionalLong.of(random.nextInt(4)), OptionalLong.empty(), random.nextBoolean());
            return new ResourceSpec(resource.name(), resource.dependsOn(), resource.policy(),
                    new ResourceKind.IpAddress(ip.ip(), ip.prefixLength(), ip.iface(), ip.announce(),
                            ip.conflictCheck(), ip.clients(), ip.foreign(),
                            new AddressRouting(List.of(route), random.nextInt(3) == 0)));
        }
        var check = new HealthCheck(new HealthCheck.Grpc(new HealthCheck.Port(50_051, Optional.of("127.0.0.1")), true,
                "", maybe("orders.fci.test")), 1_000, 1_000, 2, 0);
        return resource.kind() instanceof ResourceKind.Process
                ? new ResourceSpec(resource.name(), resource.dependsOn(), resource.policy(), resource.kind(),
                        List.of(check), resource.probe())
                : resource;
    }

    private ResourceKind storage() {
        int disk = random.nextInt(4);
        return random.nextInt(3) == 0
                ? new OcfAgent("heartbeat:Filesystem", new TreeMap<>(), List.of(), 10_000, List.of(),
                        random.nextBoolean())
                : new FileSystem("/dev/disk" + disk, pick(List.of("/srv/", "/srv/0/")) + disk, "ext4",
                        pick(List.of("", "ro", "ro,rw")), true, random.nextBoolean());
    }

    private Command report(Node node, Group group) {
        var owner = group.owner().filter(_ -> random.nextBoolean());
        return owner.flatMap(each -> progress(group, each)).orElseGet(() -> switch (random.nextInt(8)) {
            case 0 -> concerns(node);
            case 1, 2, 3 -> probes(node, group);
            default -> requirements(node, group);
        });
    }

    private Command.DrainNode.Condition condition(Command.DrainNode drain) {
        if (state.node(drain.node()).filter(node -> !LeaseRefusals.of(state, node).isEmpty()).isPresent()) {
            return Command.DrainNode.Condition.FOR_REJOIN;
        }
        return Feature.SAFE_DRAINS.isIn(state)
                ? Command.DrainNode.Condition.values()[drain.maxParallel() % 3]
                : Command.DrainNode.Condition.NONE;
    }

    private Command concerns(Node node) {
        var kind = pick(List.of(NodeWarning.Kind.values()));
        var scope = state.groups().ownedBy(node.name()).findFirst().map(NodeWarning.Scope::of)
                .filter(_ -> new NodeWarning(kind, "").needs() == Feature.SERVICE_WARNINGS);
        var warning = maybe(new NodeWarning(kind, "it needs attention", scope));
        var conditions = new Conditions(List.of(), random.nextInt(3) == 0 ? List.of("10.77.0.0/24") : List.of(),
                warning.stream().toList(),
                Feature.SAFE_REJOINS.isIn(state) ? List.copyOf(some(List.copyOf(state.voters()))) : List.of());
        return new Command.ReportConcerns(node.name(), node.life().last(),
                warning.map(NodeWarning::text).stream().toList(), Optional.of(conditions),
                List.copyOf(some(node.concerns())));
    }

    /// What an owner reports when it carries out its orders.
    private Optional<Command> progress(Group group, Ownership.Owned owner) {
        if (owner.intent() instanceof Ownership.Intent.Stop) {
            var released = new Command.Released(owner.node(), owner.incarnation(), group.name(), owner.epoch());
            return Optional.of(random.nextBoolean() ? released : released.probed(group.versions().generation()));
        }
        if (random.nextInt(12) == 0) {
            return Optional.of(new Command.ReportWatchdogUnits(owner.node(), owner.incarnation(), group.name(),
                    owner.epoch(), some(group.resources().keySet()), maybe("a limit is lost").stream().toList()));
        }
        var pending = group.resources().keySet().stream()
                .filter(name -> group.resource(name).phase() != ResourceState.Phase.ONLINE).toList();
        var startedBefore = pending.stream().skip(1).filter(_ -> random.nextInt(3) == 0)
                .map(name -> new Command.StartedResource(name, group.resource(name).attempt(), 1, 2)).toList();
        return pending.stream().findFirst()
                .map(name -> new Command.ReportResource(owner.node(), owner.incarnation(), group.name(), owner.epoch(),
                        name, group.resource(name).attempt(),
                        random.nextInt(8) == 0 ? new Report.Stopped(true) : new Report.Online(), 1, startedBefore));
    }

    private Command probes(Node node, Group group) {
        var findings = group.resources().keySet().stream().filter(_ -> random.nextInt(12) == 0)
                .map(name -> new ProbeFinding(name, pick(List.of(ProbeFinding.Kind.values())), "runs it")).toList();
        var fingerprints = new TreeMap<ResourceName, String>();
        var listeners = new TreeMap<ResourceName, List<String>>();
        if (random.nextInt(4) == 0) {
            some(group.resources().keySet()).forEach(name -> fingerprints.put(name, "command" + random.nextInt(3)));
            if (Feature.LISTENER_FINGERPRINTS.isIn(state)) {
                fingerprints.forEach((name, command) -> listeners.put(name, List.of("port of " + command)));
            }
        }
        return new Command.ReportProbes(node.name(), node.life().last(), Optional
                .of(new Command.ProbeResult(group.name(), state.revision(), findings, fingerprints, listeners))
                .filter(_ -> random.nextInt(8) > 0));
    }

    private Command requirements(Node node, Group group) {
        var results = new TreeMap<Integer, Optional<RequirementResult.Failure>>();
        group.spec().nodeRequirements().forEach(each -> results.put(group.spec().indexOfCheck(each),
                Optional.of(RequirementResult.Failure.of("no carrier", "")).filter(_ -> random.nextInt(4) == 0)));
        return Command.ReportRequirements.of(node, group, results);
    }

    private Command rename() {
        return new Command.RenameGroup(pick(state.groups().keySet()), new GroupName(pick(List.of("old", "sql"))),
                OptionalLong.empty());
    }

    private Command access() {
        var name = "user" + random.nextInt(4);
        return new ChangeAccess(switch (random.nextInt(5)) {
            case 0 -> new ChangeAccess.Revoke(name);
            case 1 -> new ChangeAccess.Enforce(random.nextInt(4) > 0);
            default -> new ChangeAccess.Add(new Access.Grant(name, pick(List.of(Access.Role.values())),
                    MembershipScript.fingerprint(name + random.nextInt(2)), random.nextBoolean(),
                    random.nextBoolean() ? OptionalLong.empty() : OptionalLong.of(2 * WALL)));
        });
    }

    private Command notification() {
        var name = pick(List.of("chat", "pager"));
        var target = state.notifications().get(name);
        if (target == null || random.nextInt(6) == 0) {
            return new Command.SetNotificationTarget(new NotificationTarget.Spec(name, random.nextBoolean()
                    ? new NotificationTarget.Webhook("http://127.0.0.1/hook")
                    : new NotificationTarget.Program(List.of("/usr/bin/true")),
                    pick(List.of(Event.Severity.values())), random.nextBoolean()));
        }
        var pending = target.pending(state);
        var failure = maybe("HTTP 500");
        return pending.isEmpty() || random.nextInt(8) == 0
                ? new Command.RemoveNotificationTarget(name)
                : new Command.RecordDelivery(name, target.revision(), pick(pending).getKey(), failure,
                        failure.isPresent() && random.nextBoolean());
    }

    private Command membership(Node node) {
        int number = random.nextInt(7);
        var name = new NodeName(String.valueOf((char) ('a' + number)));
        var tokens = state.membership().tokens().values();
        return switch (random.nextInt(14)) {
            case 0, 1, 2 -> new Command.CreateJoinToken(MembershipScript.fingerprint("token " + state.revision()), name,
                    random.nextInt(5) == 0, state.node(name).isPresent(), 3_600_000);
            case 3, 4, 5 -> tokens.isEmpty()
                    ? enrol(node)
                    : new Command.JoinNode(pick(tokens).fingerprint(), MembershipScript.keys("key " + state.revision()),
                            MembershipScript.addresses("10.77.0." + (100 + random.nextInt(100))), Optional.empty());
            case 6 -> new Command.RevokeJoinTokens(name);
            case 7 -> new Command.ChangeVoters(some(state.nodes().keySet()), new TreeSet<>());
            case 8 -> new Command.ChangeVoters(new TreeSet<>(), some(state.voters()));
            case 9 -> state.membership().wanted().filter(_ -> random.nextBoolean())
                    .<Command>map(change -> new Command.AbandonVoterChange(change.operation(), Message.text("stalled")))
                    .orElseGet(Command.CancelVoterChange::new);
            case 10 -> new Command.RevokeLease(node.name(), node.life().last());
            case 11 -> new Command.RemoveNode(node.name());
            default -> enrol(node);
        };
    }

    private Command enrol(Node node) {
        return new Command.EnrolNode(node.name(), MembershipScript.keys("key " + state.revision()), node.addresses(),
                Optional.empty());
    }

    private Optional<Command> leaderStep() {
        if (!state.notCounting().isEmpty()) {
            return Optional.of(MembershipScript.counts(state, pick(state.notCounting())));
        }
        var up = state.nodes().values().stream().filter(Node::isUp).map(Node::name).collect(Collectors.toSet());
        return state.voters().stream().filter(up::contains).findFirst().map(leader -> switch (VoterChangePlanner
                .next(new VoterChangePlanner.View(state, leader, up, state.clusterTime(), false))) {
            case VoterStep.Propose(var command) -> command;
            case VoterStep.ConfigureRaft(var version, _) -> new Command.RaftFollows(version);
            case VoterStep _ -> plausible();
        });
    }

    private <T extends Comparable<T>> SortedSet<T> some(Collection<T> from) {
        return new TreeSet<>(from.stream().filter(_ -> random.nextInt(3) == 0).toList());
    }

    private <T> Optional<T> maybe(T value) {
        return random.nextBoolean() ? Optional.of(value) : Optional.empty();
    }

    private <T> T pick(Collection<T> from) {
        return List.copyOf(from).get(random.nextInt(from.size()));
    }
}
