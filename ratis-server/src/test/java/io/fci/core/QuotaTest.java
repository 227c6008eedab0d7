package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.codec.EntryCodec;
import io.fci.core.command.Command;
import io.fci.core.command.Command.Terms;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.state.Feature;
import io.fci.core.state.Footprint;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.GroupTable;
import io.fci.core.state.Node;
import io.fci.core.state.NodeName;
import io.fci.core.state.Quota;
import io.fci.core.state.ResourceKind;
import io.fci.core.state.ResourceName;
import io.fci.core.state.ResourcePolicy;
import io.fci.core.state.ResourceSpec;
import io.fci.core.state.State;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuotaTest {
    private static final NodeName NODE = new NodeName("n1");
    private static final GroupName FIRST = new GroupName("g0");
    private static final GroupSpec LONG_VALUES = spec(7, 15, "x".repeat(4_000));
    private static final GroupSpec MANY_VALUES = spec(100, 128, "");

    private State state = State.EMPTY;

    @BeforeEach
    void initialise() {
        accept(new Command.ClusterInit("test", List.of(
                new Command.ClusterInit.Member(NODE, new Node.Addresses("n1:1", "n1:2", "n1:3"), true))));
        accept(new Command.GuardUp(NODE, "guard", 0, "lan", List.of(), List.of("10.0.0.0/8")));
        state = state.atLevel(Feature.STATE_QUOTA.level());
    }

    @AfterEach
    void theIncrementalCountEqualsThatOfARestoredSnapshot() {
        assertThat(GroupTable.of(new TreeMap<>(state.groups())).footprint()).isEqualTo(state.groups().footprint());
    }

    @Test
    void warnsOnceThenRefusesGrowthUntilAGroupIsDeleted() {
        assertThat(fill(LONG_VALUES).facts()).containsEntry("quota", "bytes");
        assertThat(state.groups()).hasSize(79);
        assertThat(state.events().values()).filteredOn(event -> event.reason().equals(Quota.NEARLY_FULL)).hasSize(1);

        accept(new Command.DeleteGroup(FIRST, OptionalLong.empty(), false));
        accept(create(0, LONG_VALUES));
    }

    @Test
    @Tag("thorough")
    void manyShortValuesAreLimitedByTheirNumber() {
        assertThat(fill(MANY_VALUES).facts()).containsEntry("quota", "values");
    }

    @Test
    void stateAboveTheQuotaCanBeOperatedAndShrunkButNotGrown() {
        state = state.atLevel(2);
        IntStream.range(0, 85).forEach(i -> accept(create(i, LONG_VALUES)));
        state = state.atLevel(Feature.STATE_QUOTA.level());

        refusal(apply(update(spec(7, 16, "x".repeat(4_000)), false)));
        accept(update(spec(7, 15, "y".repeat(4_000)), false));
        accept(new Command.BringOnline(FIRST, Optional.empty(), OptionalLong.empty()));
        var owner = state.group(FIRST).orElseThrow().owner().orElseThrow();
        accept(new Command.ReportResource(NODE, owner.incarnation(), FIRST, owner.epoch(), new ResourceName("p0"), 1,
                new Command.Report.Online(), 1));
        assertThat(refusal(apply(update(LONG_VALUES, true))).message()).contains("deferred");
        accept(update(spec(7, 20, "short"), false));
        refusal(apply(lock("backup")));
        accept(lock(""));
        accept(new Command.RenameGroup(new GroupName("g1"), new GroupName("a-longer-name"), OptionalLong.empty()));
        accept(new Command.DeleteGroup(new GroupName("g2"), OptionalLong.empty(), false));
    }

    @Test
    void theMaximumNumberOfOrdinaryGroupsCausesNoWarning() {
        var one = Footprint.of(spec(5, 5, "x".repeat(30)), Map.of("team", "orders"));
        assertThat(Quota.warning(new Footprint(one.bytes() * State.MAX_GROUPS, one.values() * State.MAX_GROUPS)))
                .isEmpty();
    }

    @Test
    void theSizeOfAGroupCoversItsEncodingInTheLog() {
        for (var spec : List.of(LONG_VALUES, MANY_VALUES, spec(100, 0, ""), spec(5, 5, "ü€😀".repeat(500)))) {
            assertThat(Footprint.of(spec, Map.of()).bytes())
                    .isGreaterThan(EntryCodec.encode(Proposal.of(create(0, spec))).getSerializedSize());
        }
    }

    @Test
    void longFailureMessagesDoNotAccumulateInTheHistory() {
        for (int i = 0; i < 60; i++) {
            accept(create(0, spec(1, 0, "")));
            accept(new Command.BringOnline(FIRST, Optional.empty(), OptionalLong.empty()));
            var owner = state.group(FIRST).orElseThrow().owner().orElseThrow();
            accept(new Command.ReportResource(NODE, owner.incarnation(), FIRST, owner.epoch(), new ResourceName("p0"),
                    1, new Command.Report.Stuck("x".repeat(100_000)), 1));
            accept(new Command.DeleteGroup(FIRST, OptionalLong.empty(), true));
            accept(new Command.Released(NODE, owner.incarnation(), FIRST, owner.epoch(), List.of()));
        }
        assertThat(state.operations().values().stream().mapToLong(each -> Footprint.of(each).bytes()).sum())
                .isBetween(Quota.MAX_OPERATION_BYTES / 2, Quota.MAX_OPERATION_BYTES);
        assertThat(state.events().values().stream().mapToInt(event -> event.message().length()).max().orElseThrow())
                .isBetween(Quota.MAX_EVENT_CHARACTERS / 2, Quota.MAX_EVENT_CHARACTERS);
    }

    private Refusal fill(GroupSpec spec) {
        Outcome outcome;
        do {
            outcome = apply(create(state.groups().size(), spec));
        } while (outcome instanceof Outcome.Accepted);
        return refusal(outcome);
    }

    private static Refusal refusal(Outcome outcome) {
        assertThat(outcome).isInstanceOf(Outcome.Refused.class);
        var refusal = ((Outcome.Refused) outcome).refusal();
        assertThat(refusal.reason()).isEqualTo(Refusal.Reason.LIMIT_EXCEEDED);
        return refusal;
    }

    private void accept(Command command) {
        assertThat(apply(command)).isInstanceOf(Outcome.Accepted.class);
    }

    private Outcome apply(Command command) {
        var applied = Cluster.rehearse(state, Proposal.of(command), 1);
        state = applied.state();
        return applied.outcomes().getFirst();
    }

    private static Command create(int number, GroupSpec spec) {
        return new Command.CreateGroup(new GroupName("g" + number), spec, new TreeMap<>(), Group.Desired.OFFLINE);
    }

    private static Command update(GroupSpec spec, boolean defer) {
        return new Command.UpdateGroup(FIRST, spec, new TreeMap<>(), OptionalLong.empty(), !defer, defer);
    }

    private static Command lock(String reason) {
        return new Command.LockResource(FIRST, new ResourceName("p0"),
                Optional.of(new Terms(reason, OptionalLong.empty())));
    }

    private static GroupSpec spec(int processes, int variables, String value) {
        var environment = new TreeMap<String, String>();
        IntStream.range(0, variables).forEach(i -> environment.put("V" + i, value));
        var process = new ResourceKind.Process(List.of("/bin/cat"), environment, Optional.empty(), Optional.empty(),
                ResourceKind.Process.SIGTERM);
        return new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT, IntStream.range(0, processes)
                .mapToObj(i -> new ResourceSpec(new ResourceName("p" + i), List.of(), ResourcePolicy.DEFAULT, process))
                .toList(), "");
    }
}
