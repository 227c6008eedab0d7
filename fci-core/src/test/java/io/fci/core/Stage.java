package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.Words.Line;
import io.fci.core.command.Command;
import io.fci.core.command.Command.Report;
import io.fci.core.command.Entry;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.placement.Deadlines;
import io.fci.core.reconcile.Orders;
import io.fci.core.state.Dependencies;
import io.fci.core.state.Downtime;
import io.fci.core.state.Drain;
import io.fci.core.state.Feature;
import io.fci.core.state.Fencing;
import io.fci.core.state.Foreign;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.Lack;
import io.fci.core.state.LegacyText;
import io.fci.core.state.Need;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourceState;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.core.wording.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The cluster that a scenario is played on: turns each line into commands as nodes and operators would send them, and
/// keeps the transcript. Every state on the way is checked.
final class Stage {
    /// Each step of a resource takes this long here.
    private static final long STEP_MILLIS = 20;
    private static final int MAX_SETTLE_STEPS = 200;

    private final StringBuilder transcript = new StringBuilder();
    private final List<Entry> entries = new ArrayList<>();
    private State beginning = Beginning.STATE;
    private State state = beginning;
    private long time;
    private int guards;

    String transcript() {
        return transcript.toString();
    }

    /// What the story began with.
    State beginning() {
        return beginning;
    }

    /// All that was asked, one command an entry.
    List<Entry> entries() {
        return List.copyOf(entries);
    }

    void perform(String text) {
        transcript.append("> ").append(text).append('\n');
        var line = Words.of(text);
        var request = Optional.<Proposal.Request>empty();
        if (line.next("request")) {
            request = Optional.of(new Proposal.Request(line.word(), line.rest()));
        }
        var word = line.word();
        switch (word) {
            case "advance" -> advance(Words.millis(line.word()));
            case "show" -> transcript.append(Shown.of(state, line.word()));
            case "steps" -> transcript.append(Shown.steps(state, line.word()));
            case "nodes" -> submit(request, init(line));
            case "up" -> line.words().forEach(node -> submit(Optional.empty(), guardUp(node, last(node), true)));
            case "boot" -> boot(Long.parseLong(line.word()), line.words());
            case "up-in" -> upIn(line.word(), line.words());
            case "connected" -> submit(request, connected(line.word(), line.words()));
            case "lacks" -> submit(request, lacks(line.word(), group(line.word()), line.words()));
            case "passes" -> checked(line.word(), line.words(), Optional.empty());
            case "fails" ->
                checked(line.word(), line.words(), Optional.of(RequirementResult.Failure.of("no carrier", "")));
            case "probing" -> line.words().forEach(node -> submit(Optional.empty(),
                    new Command.ReportProbes(new NodeName(node), last(node), Optional.empty())));
            case "probed" -> probed(line.word(), line.words());
            case "uncovered" -> uncovered(line.word(), new GroupName(line.word()), new ResourceName(line.word()));
            case "orders" -> orders(group(line.word()));
            case "resolve" -> transcript.append(Shown.resolved(state, group(line.word())));
            case "up-without-tunnels" -> submit(request, withoutTunnels(line.word()));
            case "back" -> submit(request, back(line.word(), Words.millis(line.word())));
            case "up-after" -> submit(request, guardUp(line.word(), Long.parseLong(line.word()), true));
            case "lost" -> submit(request, lost(line));
            case "notes" -> submit(request, notes(line.word(), line.words()));
            case "quiet" -> submit(request, reportGuard(line.word(), Optional.of(line.word())));
            case "speaks" -> submit(request, reportGuard(line.word(), Optional.empty()));
            case "dead" -> {
                var node = line.word();
                submit(request, new Command.NodeLost(new NodeName(node), last(node),
                        new Evidence.Dead("its daemon went away",
                                line.hasMore() ? Words.millis(line.word()) : 0)));
            }
            case "group" -> submit(request, new Command.CreateGroup(new GroupName(line.word()), Words.spec(line),
                    new TreeMap<>(), line.next("offline") ? Group.Desired.OFFLINE : Group.Desired.ONLINE));
            case "update" -> submit(request, new Command.UpdateGroup(new GroupName(line.word()), Words.spec(line),
                    new TreeMap<>(), OptionalLong.empty(), line.next("disrupt"), line.next("defer")));
            case "online" -> submit(request, new Command.BringOnline(new GroupName(line.word()), line.node(),
                    OptionalLong.empty()));
            case "offline" ->
                submit(request, new Command.TakeOffline(new GroupName(line.word()), OptionalLong.empty()));
            case "delete" -> submit(request, new Command.DeleteGroup(new GroupName(line.word()), OptionalLong.empty(),
                    line.next("force")));
            case "move" -> submit(request, move(line));
            case "report" -> report(group(line.word()), line);
            case "online-all" -> onlineAll(line.word());
            case "window" -> submit(request, new Command.TimePassed(new TreeSet<>(line.words().stream()
                    .map(GroupName::new).toList())));
            case "resource" -> submit(request, new Command.ActOnResource(new GroupName(line.word()),
                    new ResourceName(line.word()),
                    Command.ActOnResource.Act.valueOf(line.word().toUpperCase(Locale.ROOT))));
            case "rename" -> submit(request, new Command.RenameGroup(new GroupName(line.word()),
                    new GroupName(line.word()), OptionalLong.empty()));
            case "level" -> {
                beginning = State.EMPTY.atLevel(Integer.parseInt(line.word()));
                state = beginning;
            }
            case "raise" -> submit(request, new Command.RaiseLevel(Integer.parseInt(line.word())));
            case "remove" -> submit(request, new Command.RemoveNode(new NodeName(line.word())));
            case "clear" -> submit(request, new Command.ClearFailures(new GroupName(line.word()),
                    line.hasMore() ? Optional.of(new ResourceName(line.word())) : Optional.empty(),
                    line.hasMore() ? Optional.of(line.word()) : Optional.empty()));
            case "maintain" -> submit(request, new Command.Maintain(subject(line.word()), terms(line)));
            case "lock" -> submit(request, new Command.LockResource(new GroupName(line.word()),
                    new ResourceName(line.word()), terms(line)));
            case "explain" -> transcript.append(Shown.explained(state, line.word(), time));
            case "simulate" -> transcript.append(Shown.simulated(state, line.words()));
            case "leaves" -> leaves(line.word());
            case "fencing" -> submit(request, new Command.ConfigureFencing(new NodeName(line.word()),
                    Words.devices(line), OptionalLong.empty()));
            case "drain" -> submit(request, drain(line));
            case "shutdown" ->
                submit(request, Command.DrainNode.forShutdown(state, new NodeName(line.word()), line.next("keep")));
            case "resume" -> submit(request, new Command.ResumeNode(new NodeName(line.word()),
                    line.next("back") ? Command.ResumeNode.Back.RETURN : Command.ResumeNode.Back.STAY));
            case "fence" -> submit(request, new Command.FenceNode(new NodeName(line.word()), OptionalLong.empty(),
                    line.hasMore() ? line.word() : ""));
            case "fenced" -> submit(request, fenced(line.word()));
            case "fence-failed" -> submit(request, fenceFailed(line.word(), line.word()));
            case "device" -> submit(request, tested(line));
            case "confirm-down" -> submit(request, confirmDown(line.word()));
            case "released" -> submit(request, released(line));
            case "voters" -> transcript.append(MembershipScript.status(state));
            case "lead" ->
                lead(new NodeName(line.word()), line.next("without") ? MembershipScript.names(line) : Set.of());
            case "founded" -> {
                var founding = Proposal.founding(init(line));
                submit(founding.request(), founding.command());
            }
            case "copies" -> transcript.append(CopyScript.status(state, group(line.word())));
            case "settle" -> settle(line.word());
            case "terms" -> transcript.append(SuspensionScript.terms(state, group(line.word())));
            case "tolerance" -> transcript.append(SuspensionScript.tolerance(state));
            case "handovers" -> transcript.append(SuspensionScript.handOvers(state, new NodeName(line.word())));
            default -> submit(request, SuspensionScript.parse(state, word, line)
                    .or(() -> CopyScript.parse(state, word, line))
                    .orElseGet(() -> MembershipScript.parse(state, word, line)));
        }
        line.end();
    }

    /// The group and its copies carry out their orders until none is left.
    private void settle(String name) {
        for (int step = 0; step < MAX_SETTLE_STEPS; step++) {
            var due = CopyProgress.due(state, group(name));
            if (due.isEmpty()) {
                return;
            }
            time += STEP_MILLIS;
            submitQuietly(due.getFirst());
        }
        throw new IllegalStateException(name + " does not settle:\n" + transcript);
    }

    /// For reports, which often have no events of their own.
    private void submitQuietly(Command command) {
        int length = transcript.length();
        submit(Optional.empty(), command);
        if (transcript.indexOf("nothing changes", length) == length) {
            transcript.setLength(length);
        }
    }

    private void lead(NodeName leader, Set<NodeName> stale) {
        Consumer<String> say = text -> transcript.append("  the leader ").append(text).append('\n');
        say.accept(MembershipScript.lead(() -> state, leader, stale, time, this::submitQuietly, say));
    }

    /// A node, a group, or a resource of one: sql/db.
    private Command.Maintain.Subject subject(String word) {
        var parts = word.split("/");
        if (parts.length == 2) {
            return new Command.Maintain.Subject.OfResource(new GroupName(parts[0]), new ResourceName(parts[1]));
        }
        return state.node(new NodeName(word)).isPresent()
                ? new Command.Maintain.Subject.OfNode(new NodeName(word))
                : new Command.Maintain.Subject.OfGroup(new GroupName(word));
    }

    /// off, or: [for 10min] ["why"]
    private static Optional<Command.Terms> terms(Line line) {
        if (line.next("off")) {
            return Optional.empty();
        }
        var millis = line.next("for") ? OptionalLong.of(Words.millis(line.word())) : OptionalLong.empty();
        return Optional.of(new Command.Terms(line.hasMore() ? line.word() : "", millis));
    }

    /// By whom it was given to, or of an earlier attempt, given out at a revision: fenced a#9; or of an earlier life: a@2.
    private Command fenced(String word) {
        var parts = word.split("[#@]");
        var node = state.node(new NodeName(parts[0])).orElseThrow();
        var job = node.fencing().job().orElseThrow(() -> new IllegalArgumentException("nobody fences " + parts[0]));
        var assigned = job.assigned().orElseThrow();
        long order = word.contains("#") ? Long.parseLong(parts[1]) : job.order();
        long incarnation = word.contains("@") ? Long.parseLong(parts[1]) : job.incarnation();
        return new Command.NodeLost(node.name(), incarnation, new Evidence.Fenced(assigned.executor(), order,
                node.fencing().level(assigned.level()).stream().map(Fencing.Device::id).toList(), 1_200));
    }

    private Command fenceFailed(String name, String why) {
        var job = state.node(new NodeName(name)).flatMap(n -> n.fencing().job()).orElseThrow();
        return new Command.FenceFailed(new NodeName(name), job.incarnation(), job.order(),
                job.assigned().orElseThrow().executor(), why);
    }

    /// device a ipmi failed "no answer" by b, or: device a ipmi ok by b
    private Command tested(Line line) {
        var node = new NodeName(line.word());
        var device = line.word();
        var failure = line.next("ok") || !line.next("failed") ? Optional.<String>empty() : Optional.of(line.word());
        line.next("by");
        return new Command.FenceTested(node, state.node(node).orElseThrow().fencing().generation(), device,
                new NodeName(line.word()), failure);
    }

    /// Of the last life, or of one that was looked at earlier: confirm-down a@2.
    private Command confirmDown(String word) {
        var parts = word.split("@");
        return new Command.ConfirmDown(new NodeName(parts[0]),
                parts.length == 2 ? Long.parseLong(parts[1]) : last(parts[0]), "");
    }

    private static Command.ClusterInit init(Line line) {
        var members = new ArrayList<Command.ClusterInit.Member>();
        for (var word : line.words()) {
            // Without a vote: c!
            var node = word.replace("!", "");
            var host = "10.77.0." + (11 + members.size());
            members.add(new Command.ClusterInit.Member(new NodeName(node),
                    new Node.Addresses(host + ":7400", host + ":7401", host + ":7402"), !word.endsWith("!")));
        }
        return new Command.ClusterInit("demo", members);
    }

    /// It is up again, and the others had not heard its last life for so long.
    private Command back(String node, long endedMillis) {
        return new Command.GuardUp(new NodeName(node), "guard-" + ++guards, last(node), "lan", List.of(),
                List.of("10.77.0.0/24"), true, Optional.empty(), endedMillis);
    }

    private Command.GuardUp guardUp(String node, long previous, boolean tunnels) {
        return new Command.GuardUp(new NodeName(node), "guard-" + ++guards, previous, "lan", List.of(),
                List.of("10.77.0.0/24"), tunnels, Optional.empty(), 0);
    }

    /// The nodes return together, after seconds in which none ran.
    private void boot(long seconds, List<String> nodes) {
        var downtime = Optional.of(new Downtime(state.clusterTime(), seconds * 1_000));
        nodes.forEach(node -> submit(Optional.empty(), guardUp(node, last(node), true).after(downtime)));
    }

    private void upIn(String network, List<String> nodes) {
        nodes.forEach(node -> submit(Optional.empty(), new Command.GuardUp(new NodeName(node), "guard-" + ++guards,
                last(node), "lan", List.of(), List.of(network))));
    }

    private Command connected(String node, List<String> networks) {
        return new Command.ReportNetworks(new NodeName(node), last(node), networks);
    }

    /// passes web a b, or: fails web a. It is about the group's first requirement.
    private void checked(String group, List<String> nodes, Optional<RequirementResult.Failure> failure) {
        nodes.forEach(node -> submit(Optional.empty(), Command.ReportRequirements.of(
                state.node(new NodeName(node)).orElseThrow(), group(group), Sorted.with(Sorted.empty(), 0, failure))));
    }

    /// uncovered a vm guest: node a finds that the resource outlives the lease.
    private void uncovered(String node, GroupName group, ResourceName resource) {
        submit(Optional.empty(), new Command.ReportProbes(new NodeName(node), last(node),
                Optional.of(Command.ProbeResult.uncovered(group, state.revision(), resource))));
    }

    /// probed sql a b=disk:ACTIVE: node a finds nothing, and node b finds that disk is active.
    private void probed(String group, List<String> results) {
        for (var result : results) {
            var parts = result.split("[=:]");
            submit(Optional.empty(), new Command.ReportProbes(new NodeName(parts[0]), last(parts[0]),
                    Optional.of(new Command.ProbeResult(new GroupName(group), state.revision(), parts.length == 1
                            ? List.of()
                            : List.of(new ProbeFinding(new ResourceName(parts[1]), ProbeFinding.Kind.valueOf(parts[2]),
                                    "finds " + parts[1] + " " + parts[2].toLowerCase(Locale.ROOT)))))));
        }
    }

    private void orders(Group group) {
        var owner = group.owner().orElseThrow().node();
        var order = Orders.of(state, owner, group.name()).groups().getFirst();
        transcript.append("  ").append(owner).append(" may run ").append(order.resources().keySet().stream()
                .filter(name -> order.run() && !order.resources().get(name).down()).toList()).append('\n');
    }

    /// lacks b sql /usr/bin/app, or: lacks b sql, when it has all again.
    private Command lacks(String node, Group group, List<String> names) {
        return new Command.ReportLacks(new NodeName(node), last(node), group.name(), group.versions().generation(),
                Need.of(group.spec()).stream().filter(need -> names.contains(need.name()))
                        .map(need -> new Lack(need, "has no " + need.kind().name().toLowerCase(Locale.ROOT) + " "
                                + need.name()))
                        .toList());
    }

    private Command withoutTunnels(String node) {
        return guardUp(node, last(node), false);
    }

    private Command notes(String node, List<String> notes) {
        return new Command.ReportConcerns(new NodeName(node), last(node), notes,
                Optional.of(LegacyText.conditions(notes)).filter(_ -> Feature.TYPED_NODE_STATUS.isIn(state)));
    }

    private Command reportGuard(String node, Optional<String> quiet) {
        var name = new NodeName(node);
        return new Command.ReportGuard(name,
                state.node(name).flatMap(Node::guard).map(Node.Acceptor::guardUuid).orElse(""), quiet);
    }

    private long last(String node) {
        return state.node(new NodeName(node)).map(n -> n.life().last()).orElse(0L);
    }

    private static Command.DrainNode drain(Words.Line line) {
        var node = new NodeName(line.word());
        var target = line.next("to") ? line.node() : Optional.<NodeName>empty();
        var condition = line.next("when-safe")
                ? Command.DrainNode.Condition.WHEN_SAFE
                : line.next("for-reboot") ? Command.DrainNode.Condition.FOR_REBOOT : Command.DrainNode.Condition.NONE;
        if (line.next("for-rejoin")) {
            condition = Command.DrainNode.Condition.FOR_REJOIN;
        }
        boolean keep = line.next("keep");
        boolean force = line.next("force");
        int parallel = line.next("parallel") ? Integer.parseInt(line.word()) : Drain.DEFAULT_PARALLEL;
        return new Command.DrainNode(node, line.hasMore() ? line.word() : "", target, keep, force, parallel)
                .with(condition);
    }

    /// As the leader does: at each deadline the state is told, and once more when nothing is due.
    private void advance(long millis) {
        long until = time + millis;
        for (var due = Deadlines.next(state); due.isPresent() && due.getAsLong() <= until; due = Deadlines
                .next(state)) {
            time = Math.max(time, due.getAsLong());
            submit(Optional.empty(), new Command.TimePassed(new TreeSet<>()));
        }
        time = until;
    }

    /// Attested by those named after "by", else by every other node that is up; of an earlier incarnation: lost a@2.
    private Command lost(Line line) {
        var word = line.word().split("@");
        var lost = new NodeName(word[0]);
        long incarnation = word.length == 2 ? Long.parseLong(word[1]) : last(word[0]);
        var acceptors = new TreeMap<NodeName, Long>();
        var named = line.next("by") ? line.words() : List.<String>of();
        state.nodes().values().stream()
                .filter(n -> named.isEmpty() ? n.isUp() && !n.name().equals(lost) : named.contains(n.name().value()))
                .forEach(n -> acceptors.put(n.name(), n.guard().map(Node.Acceptor::incarnation).orElse(0L)));
        return new Command.NodeLost(lost, incarnation, new Evidence.Attests(acceptors, 405));
    }

    private static Command move(Line line) {
        var group = new GroupName(line.word());
        boolean preempt = line.next("preempt");
        return new Command.MoveGroup(group, line.node(), Optional.empty(), OptionalLong.empty(), preempt);
    }

    /// By the owner for its epoch, or as said: released sql a 7.
    private Command released(Line line) {
        var name = new GroupName(line.word());
        if (line.hasMore()) {
            var node = line.word();
            return new Command.Released(new NodeName(node), last(node), name, Long.parseLong(line.word()));
        }
        var owned = group(name.value()).owner().orElseThrow();
        return new Command.Released(owned.node(), owned.incarnation(), name, owned.epoch());
    }

    private void onlineAll(String name) {
        var leftOut = Foreign.where(state, group(name));
        for (var resource : Dependencies.of(group(name).spec().resources()).startOrder()) {
            if (!leftOut.contains(resource)) {
                report(group(name), resource, new Report.Online());
            }
        }
    }

    /// Its owner stops everything, dependents first, and proves it.
    private void leaves(String name) {
        for (var resource : Dependencies.of(group(name).spec().resources()).startOrder().reversed()) {
            if (group(name).resource(resource).phase() == ResourceState.Phase.ONLINE) {
                report(group(name), resource, new Report.Stopped());
            }
        }
        var owned = group(name).owner().orElseThrow();
        time += STEP_MILLIS;
        submit(Optional.empty(), new Command.Released(owned.node(), owned.incarnation(), new GroupName(name),
                owned.epoch(), List.of()));
    }

    private void report(Group group, Line line) {
        var resource = new ResourceName(line.word());
        var what = line.word();
        var report = switch (what) {
            case "online" -> new Report.Online();
            case "ready" -> new Report.Online(Optional.of(line.word()));
            case "well" -> new Report.Checked(true, line.word());
            case "unwell" -> new Report.Checked(false, line.word());
            case "stopped" -> new Report.Stopped();
            case "failed" -> new Report.Failed(line.word(),
                    line.next("cause") ? Optional.of(line.word()) : Optional.empty());
            case "stuck" -> new Report.Stuck(line.word());
            case "removed" -> new Report.Removed(Long.parseLong(line.word()));
            case "mended" -> new Report.Mended(line.word());
            case "seen" -> seen(line);
            default -> throw new IllegalArgumentException(
                    "a resource is online, ready, well, unwell, stopped, failed, stuck, mended or seen, not " + what);
        };
        report(group, resource, report, line.next("after") ? Words.millis(line.word()) : STEP_MILLIS);
    }

    /// seen b c, or: seen b elsewhere c "sees it at 02:00:00:00:00:0c"
    private static Report seen(Line line) {
        var by = new ArrayList<NodeName>();
        var otherwise = new TreeMap<NodeName, String>();
        boolean elsewhere = false;
        for (var words = line.words().iterator(); words.hasNext();) {
            var word = words.next();
            if (word.equals("elsewhere")) {
                elsewhere = true;
            } else if (elsewhere) {
                otherwise.put(new NodeName(word), words.next());
            } else {
                by.add(new NodeName(word));
            }
        }
        return new Report.Seen("02:00:00:00:00:0a", by, otherwise);
    }

    private void report(Group group, ResourceName resource, Report report) {
        report(group, resource, report, STEP_MILLIS);
    }

    private void report(Group group, ResourceName resource, Report report, long elapsed) {
        var owned = group.owner().orElseThrow();
        time += STEP_MILLIS;
        submit(Optional.empty(), new Command.ReportResource(owned.node(), owned.incarnation(), group.name(),
                owned.epoch(), resource, report instanceof Report.Removed ? 0 : group.resource(resource).attempt(),
                report, elapsed));
    }

    private Group group(String name) {
        return state.group(new GroupName(name)).orElseThrow(() -> new IllegalArgumentException("no group " + name));
    }

    private void submit(Optional<Proposal.Request> request, Command command) {
        var before = state;
        entries.add(new Entry(time, 1_700_000_000_000L + time, List.of(new Proposal(request, "", command))));
        var applied = Cluster.apply(before, entries.getLast());
        state = applied.state();
        assertThat(Invariants.broken(state)).isEmpty();
        assertThat(Invariants.broken(before, state)).isEmpty();
        switch (applied.outcomes().getFirst()) {
            case Outcome.Refused(var refusal) -> transcript.append("refused: ").append(refusal.message()).append('\n');
            case Outcome.Accepted(var revision, var group, var operation, var _) -> {
                applied.events().forEach(e -> transcript.append(e.revision()).append(' ').append(Wording.of(e))
                        .append('\n'));
                boolean recorded = command instanceof Command.ReportCopy && state.revision() > before.revision();
                if (applied.events().isEmpty() && !recorded) {
                    transcript.append("nothing changes (answered as of revision ").append(revision).append(")\n");
                }
            }
        }
    }

    State state() {
        return state;
    }
}
