package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.api.codec.GroupWriter;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.command.RecoveryDecision;
import io.fci.core.explain.Explain;
import io.fci.core.placement.Deadlines;
import io.fci.core.placement.StartOrder;
import io.fci.core.state.Dependencies;
import io.fci.core.state.Event;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupRequirement;
import io.fci.core.state.GroupTable;
import io.fci.core.state.MessageCode;
import io.fci.core.state.Node;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.Ownership;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.RequirementState.Awaits;
import io.fci.core.state.ResourceState;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/// Random logs in which most groups have requirements, and nodes mostly carry out their orders.
@Tag("thorough")
class RequirementPropertyTest {
    private static final int COMMANDS = 300;
    private static final int TRIES = 40;
    private static final List<String> REQUIRES = List.of("eth1", "eth1", "eth1!", "eth2,eth1!", "eth1,eth1!",
            "group:sql", "group:sql,eth1", "group:mail", "eth2,group:files", "eth1*20", "eth1*20,eth2*5",
            "eth1*5,eth2!");

    @Property(tries = TRIES, shrinking = ShrinkingMode.OFF)
    void everyStepKeepsTheInvariantsAndCanBeExplained(@ForAll long seed) {
        for (var moment : history(seed)) {
            var state = moment.after();
            assertThat(Invariants.broken(state)).as(moment::toString).isEmpty();
            assertThat(Invariants.broken(moment.before(), state)).as(moment::toString).isEmpty();
            var rebuilt = GroupTable.of(new TreeMap<>(state.groups()));
            assertThat(indexed(state, state.groups())).as(moment::toString).isEqualTo(indexed(state, rebuilt));
            state.groups().changedSince(moment.before().groups()).stream().flatMap(name -> state.group(name).stream())
                    .forEach(group -> {
                        var status = GroupWriter.write(state, group).getStatus();
                        assertThat(Explain.of(state, group, state.clusterTime()).headline())
                                .contains(status.getRequirementWarning(), status.getProbeWait()).doesNotEndWith(" ");
                    });
        }
    }

    private static List<Object> indexed(State state, GroupTable table) {
        return List.of(table.footprint(), table.withUnmetRequirements().toList(),
                table.withUnmetRequirementsApartBy("x").toList(), table.requiring(new GroupName("sql")).toList(),
                state.nodes().keySet().stream().map(table::countBoundFor).toList());
    }

    @Property(tries = TRIES, shrinking = ShrinkingMode.OFF)
    void aDeferredStartEndsAtItsDeadline(@ForAll long seed) {
        for (var moment : history(seed)) {
            var state = moment.after();
            state.groups().values().forEach(group -> StartOrder.deadline(state, group).ifPresent(due -> {
                assertThat(Deadlines.next(state).orElseThrow()).isLessThanOrEqualTo(due);
                var later = apply(state, due, new Command.TimePassed(new TreeSet<>())).after();
                // The wait for requirements has its own deadline, and may follow another kind of wait once.
                boolean last = group.deferredStart().orElseThrow().awaits() == Awaits.REQUIREMENTS;
                assertThat(later.group(group.name()).orElseThrow().deferredStart()
                        .filter(next -> last || next.awaits() != Awaits.REQUIREMENTS)).as(moment::toString).isEmpty();
            }));
        }
    }

    @Property(tries = TRIES, shrinking = ShrinkingMode.OFF)
    void aRecoveryVoidsAllResultsAndDeferredStarts(@ForAll long seed) {
        var before = history(seed).getLast().after();
        var member = CommandSequences.init(3).members().getFirst();
        var recovered = RecoveredState.apply(before, new RecoveryDecision(member.name(), true, List.of(member),
                List.copyOf(before.nodes().keySet()), 2 * COMMANDS, 0));
        assertThat(recovered.groups().values()).allMatch(group -> group.deferredStart().isEmpty());
        var joined = apply(recovered, 0,
                new Command.GuardUp(member.name(), "new", recovered.revision(), "lan", List.of(), List.of()));
        assertThat(joined.accepted()).isTrue();
        assertThat(Invariants.broken(joined.after())).isEmpty();
        // A weighted requirement only ranks the nodes, so it holds no group back.
        assertThat(joined.after().groups().values()).allMatch(group -> group.owner().isEmpty()
                || group.spec().nodeRequirements().stream().allMatch(NodeRequirement::isPreference));
    }

    @Example
    void theLogsReachWhatMatters() {
        var messages = LongStream.range(0, 40).boxed().flatMap(seed -> history(seed).stream())
                .flatMap(moment -> moment.applied().events().stream()).map(Event::message).toList();
        assertThat(List.of(MessageCode.START_AWAITS_GROUP, MessageCode.START_AWAITS_RESULTS,
                MessageCode.REQUIREMENT_PASSED, MessageCode.REQUIRED_GROUP_OFFLINE))
                .allMatch(code -> messages.stream().anyMatch(message -> message.includes(code)));
        assertThat(List.of(MessageCode.AND_MOVES_TO, MessageCode.AND_WAITS)).allMatch(code -> messages.stream()
                .anyMatch(message -> message.includes(code) && message.includes(MessageCode.FAILED_REQUIREMENT)));
    }

    private static List<History.Moment> history(long seed) {
        var random = new Random(seed);
        var moments = new ArrayList<History.Moment>();
        var state = CommandSequences.allUp(3 + random.nextInt(3)).end().atLevel(Feature.NEWEST);
        while (moments.size() < COMMANDS) {
            moments.add(apply(state, state.clusterTime() + random.nextInt(500), next(random, state)));
            state = moments.getLast().after();
        }
        return moments;
    }

    private static History.Moment apply(State state, long now, Command command) {
        var entry = new Entry(now, 0, List.of(Proposal.of(command)));
        return new History.Moment(state, entry, Cluster.apply(state, entry));
    }

    private static Command next(Random random, State state) {
        if (!state.groups().isEmpty() && random.nextInt(3) > 0) {
            var group = pick(random, List.copyOf(state.groups().values()));
            var node = pick(random, List.copyOf(state.nodes().values()));
            return group.owner().filter(_ -> random.nextBoolean()).flatMap(owner -> obey(group, owner))
                    .orElseGet(() -> report(random, node, group));
        }
        var requires = random.nextInt(4) == 0
                ? List.<GroupRequirement>of()
                : Words.requirements(pick(random, REQUIRES));
        return switch (new PlausibleCommands(random, state).next()) {
            case Command.CreateGroup c ->
                new Command.CreateGroup(c.group(), c.spec().withRequires(requires), c.labels(), c.desired());
            case Command.UpdateGroup c ->
                new Command.UpdateGroup(c.group(), c.spec().withRequires(requires), c.labels(),
                        c.generation(), c.allowDisruption(), c.defer());
            case Command other -> other;
        };
    }

    private static Command report(Random random, Node node, Group group) {
        var results = new TreeMap<Integer, Optional<RequirementResult.Failure>>();
        group.spec().nodeRequirements().forEach(each -> results.put(group.spec().indexOfCheck(each),
                Optional.of(RequirementResult.Failure.of("no carrier", "")).filter(_ -> random.nextInt(3) == 0)));
        return Command.ReportRequirements.of(node, group, results);
    }

    private static Optional<Command> obey(Group group, Ownership.Owned owner) {
        if (owner.intent() instanceof Ownership.Intent.Stop) {
            return Optional.of(new Command.Released(owner.node(), owner.incarnation(), group.name(), owner.epoch()));
        }
        return Dependencies.of(group.spec().resources()).startOrder().stream()
                .filter(name -> group.resource(name).phase() != ResourceState.Phase.ONLINE)
                .filter(name -> !group.resource(name).abandoned()).findFirst()
                .map(name -> new Command.ReportResource(owner.node(), owner.incarnation(), group.name(), owner.epoch(),
                        name, group.resource(name).attempt(), new Command.Report.Online(), 1));
    }

    private static <T> T pick(Random random, List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}
