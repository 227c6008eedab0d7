package io.fci.core;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.command.UpdateMask;
import io.fci.core.state.Access;
import io.fci.core.state.AddressRoute;
import io.fci.core.state.AddressRouting;
import io.fci.core.state.AdoptionTerms;
import io.fci.core.state.ClusterSetting;
import io.fci.core.state.ClusterSettings;
import io.fci.core.state.CollationVersions;
import io.fci.core.state.Conditions;
import io.fci.core.state.Copy;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.CopyReport;
import io.fci.core.state.CopyStanding;
import io.fci.core.state.Downtime;
import io.fci.core.state.Drain;
import io.fci.core.state.EpochState;
import io.fci.core.state.Event;
import io.fci.core.state.Failback;
import io.fci.core.state.FailbackExclusions;
import io.fci.core.state.Feature;
import io.fci.core.state.Fencing;
import io.fci.core.state.FileSystem;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.FormerData;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.HealthCheck;
import io.fci.core.state.HealthReport;
import io.fci.core.state.Hold;
import io.fci.core.state.Holds;
import io.fci.core.state.Interruption;
import io.fci.core.state.JoinToken;
import io.fci.core.state.Lack;
import io.fci.core.state.Life;
import io.fci.core.state.LocalState;
import io.fci.core.state.LossReason;
import io.fci.core.state.MembershipState;
import io.fci.core.state.Message;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Moment;
import io.fci.core.state.Names;
import io.fci.core.state.Need;
import io.fci.core.state.Node;
import io.fci.core.state.NodeKeys;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.NodeWarning;
import io.fci.core.state.NotificationTarget;
import io.fci.core.state.OcfAgent;
import io.fci.core.state.Operation;
import io.fci.core.state.Ownership;
import io.fci.core.state.PauseState;
import io.fci.core.state.PostgresSettings;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.ProbeMethod;
import io.fci.core.state.ProbeState;
import io.fci.core.state.Provision;
import io.fci.core.state.Readiness;
import io.fci.core.state.Receipt;
import io.fci.core.state.Replicated;
import io.fci.core.state.Replication;
import io.fci.core.state.Requests;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.RequirementState;
import io.fci.core.state.Reservation;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import io.fci.core.state.StopReason;
import io.fci.core.state.SuspensionState;
import io.fci.core.state.Takeover;
import io.fci.core.state.Teardown;
import io.fci.core.state.VoterChange;
import io.fci.core.state.VoterConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/// Any value that the core's types allow, whether or not the rules would ever make it.
public final class CoreRandom {
    private static final int FEW = 4;

    private final Random random;

    public CoreRandom(Random random) {
        this.random = random;
    }

    State state() {
        return new State(maybe(this::text), natural(), natural(), level(), named(this::node, Node::name),
                named(this::group, Group::name), named(this::operation, Operation::id), requests(),
                events(), access(), flag() ? MembershipState.INITIAL : membership(),
                named(() -> new NotificationTarget(notificationSpec(), natural(),
                        new NotificationTarget.Progress(natural(), maybe(this::text), natural(), natural())),
                        NotificationTarget::name))
                .withSettings(new ClusterSettings(settings())).withSuspensions(suspensions());
    }

    private SortedMap<ClusterSetting, Long> settings() {
        return named(this::natural, _ -> of(ClusterSetting.values()));
    }

    private SuspensionState suspensions() {
        return new SuspensionState(
                some(() -> new Interruption(of(Interruption.Kind.values()), nodeName(), of(LossReason.values()),
                        natural(), number(), text(), natural())),
                some(() -> new SuspensionState.ReportId(nodeName(), of(Interruption.Kind.values()), natural())),
                maybe(() -> new SuspensionState.LoweredLimit(natural(), natural())), natural(),
                some(() -> new Downtime(natural(), natural())));
    }

    private EpochState epochState() {
        return new EpochState(maybe(() -> of(Takeover.values())), maybe(() -> of(StopReason.values())),
                new TreeSet<>(some(this::resourceName)), some(this::text));
    }

    private Command suspensionCommand() {
        return switch (random.nextInt(7)) {
            case 0 -> new Command.ChangeSettings(settings());
            case 1 -> new Command.ReportSuspension(nodeName(), natural(), natural(), of(LossReason.values()), natural(),
                    number());
            case 2 -> new Command.ReportDiskStall(nodeName(), natural(), natural(), text());
            case 3 -> new Command.ReportSuspensionObstacle(nodeName(), natural(), groupName(), natural(),
                    maybe(() -> of(StopReason.values())));
            case 4 -> new Command.ReportWatchdogUnits(nodeName(), natural(), groupName(), natural(),
                    new TreeSet<>(some(this::resourceName)), some(this::text));
            case 5 -> new Command.ReportUnattended(nodeName(), natural(), of(LossReason.values()), text());
            default -> new Command.ReportAttended(nodeName(), natural());
        };
    }

    private NotificationTarget.Spec notificationSpec() {
        return new NotificationTarget.Spec(text(),
                flag() ? new NotificationTarget.Webhook(text()) : new NotificationTarget.Program(some(this::text)),
                of(Event.Severity.values()), flag());
    }

    private Command notificationCommand() {
        return switch (random.nextInt(3)) {
            case 0 -> new Command.SetNotificationTarget(notificationSpec());
            case 1 -> new Command.RemoveNotificationTarget(text());
            default -> new Command.RecordDelivery(text(), natural(), natural(), maybe(this::text), flag());
        };
    }

    private MembershipState membership() {
        return new MembershipState(new VoterConfiguration(natural(), nodeNames(), natural(), natural()),
                maybe(() -> new VoterChange(nodeNames(), natural(), natural(), random.nextInt(FEW))),
                named(() -> new JoinToken(text(), nodeName(), flag(), flag(), flag(), moment(), natural(),
                        maybeNatural()), JoinToken::fingerprint),
                flag());
    }

    private Node.Membership member() {
        var raftSince = flag() ? OptionalLong.of(0) : maybeNatural();
        return new Node.Membership(nodeName(), addresses(), raftSince.isPresent() && flag(), maybe(this::addresses),
                flag(), maybe(this::keys), natural(), raftSince);
    }

    private NodeKeys keys() {
        return new NodeKeys(text(), flag(), text());
    }

    private SortedSet<NodeName> nodeNames() {
        return new TreeSet<>(some(this::nodeName));
    }

    private Command membershipCommand() {
        return switch (random.nextInt(11)) {
            case 0 -> new Command.EnrolNode(nodeName(), keys(), addresses(), maybe(this::addresses));
            case 1 -> new Command.CreateJoinToken(text(), nodeName(), flag(), flag(), random.nextLong());
            case 2 -> new Command.RevokeJoinTokens(nodeName());
            case 3 -> new Command.JoinNode(text(), keys(), addresses(), maybe(this::addresses));
            case 4 -> new Command.ChangeVoters(nodeNames(), nodeNames());
            case 5 -> new Command.CancelVoterChange();
            case 6 -> new Command.AbandonVoterChange(natural(), message());
            case 7 -> new Command.SetVoters(natural(), nodeNames());
            case 8 -> new Command.Counts(nodeName(), natural(), natural());
            case 9 -> new Command.RaftFollows(natural());
            default -> new Command.RevokeLease(nodeName(), natural());
        };
    }

    private Access access() {
        return new Access(flag(), named(() -> new Access.User(grant(), text(), natural(), maybeNatural()),
                Access.User::fingerprint));
    }

    private Access.Grant grant() {
        return new Access.Grant(text(), of(Access.Role.values()), text(), flag(), maybeNatural());
    }

    private Command changeAccess() {
        return new Command.ChangeAccess(switch (random.nextInt(3)) {
            case 0 -> new Command.ChangeAccess.Add(grant());
            case 1 -> new Command.ChangeAccess.Revoke(text());
            default -> new Command.ChangeAccess.Enforce(flag());
        });
    }

    private int level() {
        return 1 + random.nextInt(Feature.NEWEST);
    }

    private SortedMap<Long, Event> events() {
        var events = new TreeMap<Long, Event>();
        some(this::event).forEach(event -> events.put(natural(), event));
        return events;
    }

    private Event event() {
        var facts = new TreeMap<String, String>();
        some(this::text).forEach(key -> facts.put(key, text()));
        return new Event(natural(), number(), natural(), of(Event.Severity.values()), text(), text(),
                maybe(this::nodeName), message(), maybeNatural(), facts, maybeNatural(), text());
    }

    Entry entry() {
        return new Entry(natural(), natural(), some(this::proposal));
    }

    public Proposal proposal() {
        return new Proposal(maybe(() -> new Proposal.Request(text(), text())), text(), command(),
                maybe(() -> new Proposal.Target(groupName(), maybe(this::text))), discard());
    }

    Command command() {
        return switch (random.nextInt(53)) {
            case 43, 44, 45, 46 -> copyCommand();
            case 42 -> random.nextBoolean()
                    ? new Command.RecordRefusal(new Requests.Refused(text(), text()))
                    : new Command.RecordBackup(nodeName());
            case 39, 40, 41, 47, 48, 49, 50, 51, 52 -> suspensionCommand();
            case 38 -> new Command.ReportRequirements(nodeName(), natural(), groupName(), text(), natural(),
                    named(this::requirementFailure, _ -> number()));
            case 37 -> notificationCommand();
            case 33, 34, 35, 36 -> membershipCommand();
            case 32 -> changeAccess();
            case 13 -> new Command.ConfigureFencing(nodeName(), some(this::device), maybeNatural());
            case 14 -> new Command.FenceNode(nodeName(), maybeNatural(), text());
            case 15 -> new Command.FenceFailed(nodeName(), natural(), natural(), nodeName(), text());
            case 16 -> new Command.FenceTested(nodeName(), natural(), text(), nodeName(), maybe(this::text));
            case 17 -> new Command.ConfirmDown(nodeName(), natural(), text());
            case 0 -> new Command.ClusterInit(text(),
                    some(() -> new Command.ClusterInit.Member(nodeName(), addresses(), flag())));
            case 1 -> new Command.Barrier();
            case 22 ->
                new Command.ActOnResource(groupName(), resourceName(), of(Command.ActOnResource.Act.values()), flag());
            case 18 -> new Command.TimePassed(new TreeSet<>(some(this::groupName)));
            case 23 -> new Command.Maintain(switch (random.nextInt(3)) {
                case 0 -> new Command.Maintain.Subject.OfNode(nodeName());
                case 1 -> new Command.Maintain.Subject.OfGroup(groupName());
                default -> new Command.Maintain.Subject.OfResource(groupName(), resourceName());
            }, maybe(this::terms));
            case 24 -> new Command.LockResource(groupName(), resourceName(), maybe(this::terms));
            case 25 -> new Command.RenameGroup(groupName(), groupName(), maybeNatural());
            case 26 -> new Command.RemoveNode(nodeName());
            case 28 -> new Command.RaiseLevel(level());
            case 21 -> new Command.ClearFailures(groupName(), maybe(this::resourceName), maybe(this::text));
            case 19 -> new Command.DrainNode(nodeName(), text(), maybe(this::nodeName), flag(), flag(),
                    1 + random.nextInt(100), flag(), of(Command.DrainNode.Condition.values()));
            case 20 -> new Command.ResumeNode(nodeName(), of(Command.ResumeNode.Back.values()));
            case 2 -> new Command.CreateGroup(groupName(), spec(), labels(), of(Group.Desired.values()), lacks(),
                    adoption());
            case 3 -> new Command.UpdateGroup(groupName(), spec(), labels(), maybeNatural(), flag(), flag(), lacks(),
                    maybe(() -> new UpdateMask(new TreeSet<>(some(() -> of(UpdateMask.Part.values()))),
                            new TreeSet<>(some(this::text)))));
            case 4 -> new Command.DeleteGroup(groupName(), maybeNatural(), flag());
            case 5 -> new Command.BringOnline(groupName(), maybe(this::nodeName), maybeNatural());
            case 6 -> new Command.TakeOffline(groupName(), maybeNatural());
            case 7 -> new Command.MoveGroup(groupName(), maybe(this::nodeName), maybe(this::nodeName), maybeNatural(),
                    flag());
            case 8 -> new Command.GuardUp(nodeName(), text(), natural(), text(), some(this::text), some(this::text),
                    flag(), maybe(this::teardown), natural(), flag(), maybe(() -> new Downtime(natural(), natural())));
            case 9 -> new Command.NodeLost(nodeName(), natural(), evidence());
            case 10 -> new Command.ReportGuard(nodeName(), text(), maybe(this::text));
            case 11 -> new Command.Released(nodeName(), natural(), groupName(), natural(), some(
                    () -> new Command.StoppedResource(resourceName(), number(), natural())),
                    maybe(() -> new Command.GuardStop(of(StopReason.values()), of(LossReason.values()), natural())),
                    maybe(this::natural).map(OptionalLong::of).orElse(OptionalLong.empty()));
            case 12 -> new Command.ReportConcerns(nodeName(), natural(), some(this::text), maybe(this::conditions),
                    some(this::text));
            case 30 -> new Command.ReportProbes(nodeName(), natural(),
                    maybe(() -> new Command.ProbeResult(groupName(), natural(), some(this::probeFinding),
                            named(this::text, _ -> resourceName()),
                            named(() -> List.of(text()), _ -> resourceName()), maybeNatural(),
                            new TreeSet<>(some(this::resourceName)), new TreeSet<>(some(this::text)))));
            case 29 -> new Command.ReportLacks(nodeName(), natural(), groupName(), natural(), some(this::lack));
            case 27 -> new Command.ReportNetworks(nodeName(), natural(), some(this::text));
            default -> new Command.ReportResource(nodeName(), natural(), groupName(), natural(), resourceName(),
                    number(), report(), natural(),
                    some(() -> new Command.StartedResource(resourceName(), number(), natural(), natural())));
        };
    }

    private ProbeFinding probeFinding() {
        return new ProbeFinding(resourceName(), of(ProbeFinding.Kind.values()), text());
    }

    private ProbeState probes() {
        return ProbeState.NONE.withResult(nodeName(), some(this::probeFinding))
                .withRequests(some(this::nodeName), natural()).withStartHeld(flag())
                .withHeldResources(new TreeSet<>(some(this::resourceName))).withFormerOwner(nodeName())
                .withUncleanNode(nodeName()).withCleanAt(nodeName(), natural())
                .withRechecks(some(this::nodeName), natural())
                .withFingerprint(resourceName(), text()).withUncovered(new TreeSet<>(some(this::resourceName)))
                .withCovered(new TreeSet<>(some(this::text)))
                .withListeners(named(() -> List.of(text()), _ -> resourceName()));
    }

    private Receipt receipt() {
        return new Receipt(text(), natural(), maybeNatural());
    }

    Outcome outcome() {
        return flag()
                ? new Outcome.Accepted(natural(), maybe(this::groupName), maybeNatural(), maybe(this::receipt))
                : new Outcome.Refused(new Refusal(of(Refusal.Reason.values()), text(), labels()));
    }

    private SortedMap<NodeName, String> seenOtherwise() {
        var otherwise = new TreeMap<NodeName, String>();
        some(this::nodeName).forEach(node -> otherwise.put(node, text()));
        return otherwise;
    }

    private Command.Report report() {
        return switch (random.nextInt(8)) {
            case 7 -> new Command.Report.Removed(natural());
            case 4 -> new Command.Report.Seen(text(), some(this::nodeName), seenOtherwise());
            case 3 -> new Command.Report.Mended(text());
            case 0 -> new Command.Report.Online(maybe(this::text));
            case 5 -> new Command.Report.Checked(flag(), text());
            case 1 -> new Command.Report.Stopped(flag());
            case 2 -> new Command.Report.Stuck(text());
            default -> new Command.Report.Failed(text(), maybe(this::text));
        };
    }

    private Evidence evidence() {
        if (random.nextInt(3) == 0) {
            return new Evidence.Fenced(nodeName(), natural(), some(this::text), natural());
        }
        if (flag()) {
            return new Evidence.Dead(text(), natural(), of(LossReason.values()), flag());
        }
        var acceptors = new TreeMap<NodeName, Long>();
        some(this::nodeName).forEach(n -> acceptors.put(n, natural()));
        return new Evidence.Attests(acceptors, natural(), natural());
    }

    private Node node() {
        return new Node(member(),
                new Node.Lease(life(), moment(), maybe(() -> new Node.Acceptor(text(), natural())),
                        maybe(this::teardown), some(this::natural), maybeNatural(), flag()),
                new Node.Machine(text(), some(this::text), flag(), flag()),
                new Node.Health(some(this::text), maybe(this::text), conditions(),
                        maybe(() -> new Node.Unattended(of(LossReason.values()), text()))),
                flag() ? Fencing.NONE : fencing(),
                new Node.Administration(flag() ? new PauseState.Open(natural(), natural()) : paused(),
                        maybe(this::hold)));
    }

    private Moment moment() {
        return new Moment(natural(), natural());
    }

    private PauseState paused() {
        return new PauseState.Paused(text(), text(), natural(), natural(), maybe(() -> new Drain(maybe(this::nodeName),
                flag(), number(), maybeNatural(), of(Drain.Status.values()), maybe(this::message),
                new TreeSet<>(some(this::groupName)))), flag(), flag(), flag());
    }

    private Message message() {
        return flag()
                ? Message.text(text())
                : of(MessageCode.values()).of(text(), new Message.Coded("OF_A_NEWER_RELEASE", List.of(Message.none())));
    }

    private Conditions conditions() {
        return new Conditions(some(() -> new Conditions.Exit(groupName(), resourceName(), text())), some(this::text),
                some(() -> new NodeWarning(of(NodeWarning.Kind.values()), text(),
                        maybe(() -> new NodeWarning.Scope(groupName(), natural())))),
                some(this::nodeName));
    }

    private Teardown teardown() {
        return new Teardown(natural(), text(), some(() -> new Teardown.Step(text(), natural())),
                of(LossReason.values()));
    }

    private Fencing fencing() {
        var tests = new TreeMap<String, Fencing.Test>();
        some(this::text).forEach(
                id -> tests.put(id, new Fencing.Test(nodeName(), maybe(this::text), natural(), natural())));
        return new Fencing(natural(), some(this::device), tests,
                maybe(() -> new Fencing.Job(natural(), number(), natural(),
                        maybe(() -> new Fencing.Assigned(nodeName(), number())), maybe(this::message), maybeNatural(),
                        natural(),
                        natural())));
    }

    private Fencing.Device device() {
        return new Fencing.Device(text(), text(), labels(), some(this::nodeName), natural(), number(), flag());
    }

    private Life life() {
        return switch (random.nextInt(3)) {
            case 0 -> new Life.Never();
            case 1 -> new Life.Up(natural());
            default -> new Life.Down(natural(), message());
        };
    }

    private Group group() {
        var resources = new TreeMap<ResourceName, ResourceState>();
        some(this::resourceName).forEach(r -> resources.put(r, resourceState()));
        var name = random.nextInt(FEW) == 0 ? groupName().on(nodeName()) : groupName();
        var versions = new Group.Versions(natural(), natural(), natural(), natural(), natural(), text());
        return new Group(new Group.Meta(name, text(), versions, labels(), flag()),
                new Group.Specified(spec(), of(Group.Desired.values()), former(), lacks()), ownership(), resources,
                new Group.Administration(new TreeSet<>(some(this::resourceName)),
                        flag() ? Holds.NONE : new Holds(maybe(this::hold), holds(), holds())),
                new Group.History(maybe(this::nodeName), some(this::natural), maybeNatural(), maybeNatural(),
                        some(() -> new Reservation(resourceName(), text(), natural())), epochState(),
                        new FailbackExclusions(maybe(this::nodeName), new TreeSet<>(some(this::nodeName)))),
                probes(), requirementState(), flag() ? Replication.NONE : replication());
    }

    private Command.Terms terms() {
        return new Command.Terms(text(), maybeNatural());
    }

    private SortedMap<ResourceName, ResourceSpec> former() {
        var former = new TreeMap<ResourceName, ResourceSpec>();
        if (flag()) {
            some(this::resource).forEach(r -> former.put(r.name(), r));
        }
        return former;
    }

    private SortedMap<NodeName, List<Lack>> lacks() {
        var lacks = new TreeMap<NodeName, List<Lack>>();
        some(this::nodeName).forEach(node -> lacks.put(node, some(this::lack)));
        return lacks;
    }

    private Lack lack() {
        return new Lack(new Need(of(Need.Kind.values()), text()), text());
    }

    private Hold hold() {
        return new Hold(text(), text(), natural(), natural(), maybeNatural());
    }

    private SortedMap<ResourceName, Hold> holds() {
        var holds = new TreeMap<ResourceName, Hold>();
        some(this::resourceName).forEach(r -> holds.put(r, hold()));
        return holds;
    }

    private ResourceState resourceState() {
        return new ResourceState(of(ResourceState.Phase.values()), number(), flag(), some(this::natural),
                maybe(this::message), natural(), natural(), flag(), new ResourceState.Past(flag(), natural(),
                        maybeNatural()),
                maybe(() -> new HealthReport(flag(), text(), natural())));
    }

    private Ownership ownership() {
        if (random.nextInt(3) == 0) {
            var node = nodeName();
            return new Ownership.Waiting(node, natural(), of(Takeover.values()), next(), natural(), natural(),
                    flag() ? List.of() : List.of(node));
        }
        return flag()
                ? new Ownership.Unowned(maybe(this::message))
                : new Ownership.Owned(nodeName(), natural(), natural(),
                        flag() ? new Ownership.Intent.Run() : new Ownership.Intent.Stop(next()));
    }

    private Ownership.Next next() {
        return switch (random.nextInt(3)) {
            case 0 -> new Ownership.Next.GoOffline();
            case 1 -> new Ownership.Next.Assign(maybe(this::nodeName), maybe(this::nodeName));
            default -> new Ownership.Next.Delete();
        };
    }

    private Operation operation() {
        return new Operation(natural(), of(Operation.Kind.values()),
                flag() ? new Operation.About.OfGroup(groupName()) : new Operation.About.OfNode(nodeName()),
                new Operation.Trigger(text(), of(Operation.Cause.values()), message(), maybeNatural()),
                new Operation.Route(maybe(this::nodeName), maybe(this::nodeName)),
                new Operation.Course(progress(), some(this::step), moment(), natural(),
                        new Operation.Outage(maybeNatural(), maybeNatural())));
    }

    private Operation.Progress progress() {
        return switch (random.nextInt(4)) {
            case 0 -> new Operation.Progress.Running();
            case 1 -> new Operation.Progress.Succeeded();
            case 2 -> new Operation.Progress.Failed(message());
            default -> new Operation.Progress.Superseded(natural());
        };
    }

    private Operation.Step step() {
        return new Operation.Step(of(Operation.Action.values()), text(), maybe(this::nodeName), natural(), natural(),
                maybe(this::message));
    }

    private Requests requests() {
        var buckets = new TreeMap<Integer, SortedMap<String, Requests.Answer>>();
        some(this::number).forEach(bucket -> {
            var answers = new TreeMap<String, Requests.Answer>();
            some(this::text).forEach(id -> answers.put(id,
                    new Requests.Answer(text(), natural(), maybe(this::groupName), maybeNatural(),
                            maybe(this::receipt), maybe(() -> new Requests.Refused(text(), text())))));
            buckets.put(bucket, answers);
        });
        return new Requests(buckets);
    }

    public GroupSpec spec() {
        return new GroupSpec(some(this::nodeName), some(this::nodeName),
                new GroupSpec.FailoverPolicy(flag() ? OptionalInt.of(number()) : OptionalInt.empty(), natural()),
                some(this::resource), text(), of(Takeover.values()), failback(),
                new GroupSpec.Apart(some(this::text), flag()), number(), some(this::requirement), maybeNatural(),
                flag());
    }

    private GroupRequirement requirement() {
        if (random.nextInt(FEW) == 0) {
            return new GroupRequirement.OnlineGroup(groupName(), of(GroupRequirement.Where.values()));
        }
        var way = check().way();
        return new NodeRequirement(switch (random.nextInt(7)) {
            case 0 -> new NodeRequirement.ActiveUnit(text());
            case 1 -> new NodeRequirement.Link(text());
            case 2 -> new NodeRequirement.Gateway(text());
            default -> way instanceof HealthCheck.Exec
                    ? new NodeRequirement.Program(List.of(text(), text()), maybe(this::text))
                    : new NodeRequirement.Endpoint(way);
        }, natural(), natural(), number(), number(), flag(), maybe(this::text), number());
    }

    private Optional<RequirementResult.Failure> requirementFailure() {
        return maybe(() -> new RequirementResult.Failure(text(), text()));
    }

    private RequirementState requirementState() {
        var state = RequirementState.NONE;
        for (var node : some(this::nodeName)) {
            state = state.withResult(node, number(),
                    new RequirementResult(requirementFailure(), natural(), moment(), flag()));
        }
        return state.withDeferred(maybe(() -> new RequirementState.DeferredStart(natural(), maybe(this::nodeName),
                of(RequirementState.Awaits.values()))));
    }

    private AddressRouting routing() {
        return new AddressRouting(some(() -> new AddressRoute(text(), maybe(this::text), maybe(this::text),
                maybeNatural(), maybeNatural(), flag())), flag());
    }

    private Failback failback() {
        return new Failback(of(Failback.Mode.values()), maybe(() -> new Failback.Window(number(), number(), text())),
                natural());
    }

    private ResourceSpec resource() {
        return new ResourceSpec(resourceName(), some(() -> new ResourceSpec.AnyOf(some(this::resourceName))),
                new ResourcePolicy(of(ResourcePolicy.OnFailure.values()), number(), natural(), natural(), natural(),
                        natural(), natural(), maybeNatural()),
                kind(), some(this::check), of(ProbeMethod.Setting.values()));
    }

    private HealthCheck check() {
        return new HealthCheck(switch (random.nextInt(4)) {
            case 0 -> new HealthCheck.Tcp(port());
            case 2 -> new HealthCheck.Exec(some(this::text));
            case 1 -> new HealthCheck.Http(port(), flag(), text(), maybe(this::text), some(this::number));
            default -> new HealthCheck.Grpc(port(), flag(), text(), maybe(this::text));
        }, natural(), natural(), number(), natural());
    }

    private HealthCheck.Port port() {
        return new HealthCheck.Port(number(), maybe(this::text));
    }

    private ResourceKind kind() {
        return switch (random.nextInt(9)) {
            case 7 -> replicated();
            case 6 -> new ResourceKind.SystemdUnit(text());
            case 0 ->
                new ResourceKind.IpAddress(text(), number(), maybe(this::text), announce(), flag(), clients(), flag(),
                        routing());
            case 1 -> new ResourceKind.Ipv6Address(text(), number(), maybe(this::text), announce(), flag(), clients(),
                    flag(), routing());
            case 2 -> new ResourceKind.NetworkName(text(), number(), flag(), some(this::text), flag());
            case 3 -> new ResourceKind.Ipv6Tunnel(resourceName(), flag()
                    ? ResourceKind.Ipv6Tunnel.Protocol.ISATAP
                    : ResourceKind.Ipv6Tunnel.Protocol.SIX_TO_FOUR, maybe(this::text), maybe(this::text), flag());
            case 5 -> new FileSystem(text(), text(), text(), text(), flag(), flag());
            case 4 -> new OcfAgent("x:" + text(), labels(), some(this::text), natural(),
                    some(() -> new OcfAgent.DeepMonitor(number(), natural())), flag(), flag());
            default -> process();
        };
    }

    private ResourceKind.Process process() {
        return new ResourceKind.Process(some(this::text), labels(), maybe(this::text), maybe(this::text), number(),
                some(this::text), readiness(), provision());
    }

    private Replicated replicated() {
        var engine = flag()
                ? new Replicated.Postgresql(text(), text(), text(), text(), text(), natural(),
                        new PostgresSettings(labels(), some(this::text),
                                some(() -> new PostgresSettings.Slot(text(), flag())), natural(), discard()),
                        new Replicated.Tls(text(), flag()))
                : new Replicated.Driven(process(), some(this::text));
        return new Replicated(engine, new Replicated.Policy(nodeName(),
                flag() ? OptionalInt.of(number()) : OptionalInt.empty(), natural(), flag(), flag()));
    }

    private Replication replication() {
        return new Replication(named(this::copy, _ -> nodeName()), natural(),
                new Replication.Term(natural(), text(), maybe(this::position), maybe(this::nodeName),
                        maybe(this::finalPosition)),
                new Replication.Secret(text()), maybe(this::adoption), maybeNatural(),
                maybe(() -> of(Replication.Restart.values())), maybe(this::position), flag(),
                new CollationVersions(text(), text()), some(this::position));
    }

    private AdoptionTerms adoption() {
        return new AdoptionTerms(flag(), flag(), flag());
    }

    private CopyFacts copyFacts() {
        return new CopyFacts(maybe(() -> of(FinalPosition.Persistence.values())),
                new TreeSet<>(some(() -> of(CopyFacts.Fault.values()))), text(),
                maybe(() -> new FormerData(text(), position(), some(this::position), flag())),
                new CopyFacts.Settings(natural(), some(this::text)),
                flag()
                        ? LocalState.NONE
                        : new LocalState(flag(), some(this::text), text(), new CollationVersions(text(), text()),
                                some(this::text)));
    }

    private SortedSet<LocalState.Kind> discard() {
        return new TreeSet<>(random.nextInt(4) > 0 ? List.of() : some(() -> of(LocalState.Kind.values())));
    }

    private Copy copy() {
        return new Copy(of(Copy.Membership.values()), text(), maybe(this::message), maybe(this::text),
                maybe(this::copyReport), natural(),
                new CopyStanding(of(CopyStanding.Level.values()), natural(), text()));
    }

    private CopyReport copyReport() {
        return new CopyReport(natural(), number(), text(), of(CopyReport.Phase.values()), text(),
                maybe(() -> new CopyReport.Offer(position(), natural())),
                new CopyReport.Details(number(), natural(), flag(), text(), text(), flag(),
                        maybe(this::finalPosition), of(CopyReport.Volume.values()), copyFacts()));
    }

    private FinalPosition finalPosition() {
        return new FinalPosition(position(), of(FinalPosition.Persistence.values()));
    }

    private CopyPosition position() {
        return new CopyPosition(natural(), natural());
    }

    private Command copyCommand() {
        return switch (random.nextInt(9)) {
            case 0 -> new Command.SetCopies(groupName(), nodeName(), natural(), position(),
                    named(this::text, _ -> nodeName()), flag());
            case 1 -> new Command.ConfirmCopy(groupName(), nodeName(), natural());
            case 2 -> new Command.PrimaryPrepared(groupName(), nodeName(), natural());
            case 3 -> new Command.AcceptDataLoss(groupName(), nodeName(), maybeNatural());
            case 4 -> new Command.RebuildCopy(groupName(), nodeName());
            case 5 -> new Command.SetMember(groupName(), nodeName(), natural(), maybe(this::text));
            case 6 -> new Command.RecordCommit(groupName(), nodeName(), natural(), natural());
            default -> new Command.ReportCopy(groupName(), nodeName(), copyReport(), new Replication.Secret(text()),
                    maybeNatural());
        };
    }

    private Provision provision() {
        return flag()
                ? Provision.usual()
                : new Provision(some(this::text), labels(), flag() ? OptionalInt.of(-number()) : OptionalInt.empty(),
                        maybeNatural(), flag() ? OptionalInt.of(number()) : OptionalInt.empty());
    }

    private Readiness readiness() {
        return switch (random.nextInt(4)) {
            case 0 -> new Readiness.Notified(natural());
            case 2 -> new Readiness.Completed();
            case 1 -> new Readiness.Forked(maybe(this::text));
            default -> new Readiness.Started();
        };
    }

    private ResourceKind.Clients clients() {
        return new ResourceKind.Clients(flag(), flag() ? OptionalInt.of(number()) : OptionalInt.empty());
    }

    private ResourceKind.Announce announce() {
        return new ResourceKind.Announce(number(), number());
    }

    private Node.Addresses addresses() {
        return new Node.Addresses(text(), text(), text());
    }

    private SortedMap<String, String> labels() {
        var labels = new TreeMap<String, String>();
        some(this::text).forEach(key -> labels.put(key, text()));
        return labels;
    }

    private NodeName nodeName() {
        return new NodeName(label());
    }

    private GroupName groupName() {
        return new GroupName(label());
    }

    private ResourceName resourceName() {
        return new ResourceName(label());
    }

    private String label() {
        var text = new StringBuilder().append((char) ('a' + random.nextInt(26)));
        int length = random.nextInt(random.nextInt(20) == 0 ? Names.MAX_LABEL : 5);
        for (int i = 0; i < length; i++) {
            text.append("abcxyz0189-".charAt(random.nextInt(i == length - 1 ? 10 : 11)));
        }
        return text.toString();
    }

    /// Whole characters only: half of a surrogate pair is no text.
    private String text() {
        var text = new StringBuilder();
        for (int left = random.nextInt(6); left > 0; left--) {
            int c = random.nextInt(0x11000);
            if (c < Character.MIN_SURROGATE || c > Character.MAX_SURROGATE) {
                text.appendCodePoint(c);
            }
        }
        return text.toString();
    }

    private long natural() {
        return random.nextBoolean() ? random.nextInt(3) : random.nextLong() & Long.MAX_VALUE;
    }

    private int number() {
        return random.nextBoolean() ? random.nextInt(3) : random.nextInt() & Integer.MAX_VALUE;
    }

    private boolean flag() {
        return random.nextBoolean();
    }

    private OptionalLong maybeNatural() {
        return flag() ? OptionalLong.of(natural()) : OptionalLong.empty();
    }

    private <T> Optional<T> maybe(Supplier<T> value) {
        return flag() ? Optional.of(value.get()) : Optional.empty();
    }

    private <T> List<T> some(Supplier<T> value) {
        var list = new ArrayList<T>();
        for (int n = random.nextInt(FEW); n > 0; n--) {
            list.add(value.get());
        }
        return list;
    }

    private <K extends Comparable<K>, V> SortedMap<K, V> named(Supplier<V> value, Function<V, K> key) {
        var map = new TreeMap<K, V>();
        some(value).forEach(v -> map.put(key.apply(v), v));
        return map;
    }

    @SafeVarargs
    private <T> T of(T... values) {
        return values[random.nextInt(values.length)];
    }
}
