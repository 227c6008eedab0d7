package io.fci.core.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.FakeJournal;
import io.fci.core.CommandSequences;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.preflight.RequirementTracker.Changes;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.GroupSpec;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult;
import io.fci.core.state.Sorted;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequirementTrackerTest {
    private static final NodeName SELF = new NodeName("a");
    private static final GroupName WEB = new GroupName("web");
    private static final NodeRequirement CHECK = program("/bin/check", "a", "b");
    private static final Changes NONE = new Changes(List.of(), List.of());

    private final FakeJournal journal = new FakeJournal(SELF, CommandSequences.allUp(3).end().atLevel(Feature.NEWEST));
    private RequirementTracker tracker = new RequirementTracker(SELF);
    private long now;

    @Test
    void onlyChangesThatReachTheirThresholdAreReported() {
        create(WEB, CHECK);
        assertThat(play("++--+-----+-+++")).isEqualTo("P......F.....P.");
    }

    @Test
    void theFirstFailureNeedsTheThresholdToo() {
        create(WEB, CHECK);
        assertThat(play("---")).isEqualTo("..F");
    }

    @Test
    void theHoldDownGrowsToALimitAndEndsAfterAStableMinute() {
        create(WEB, CHECK);
        var delays = Stream.generate(() -> {
            assertThat(play("---")).isEqualTo("..F");
            return play("+".repeat(35)).indexOf('P');
        }).limit(8).toList();
        assertThat(delays).containsExactly(1, 1, 2, 4, 8, 16, 30, 30);
        now += RequirementDamper.STABLE_MILLIS;
        assertThat(play("---++")).isEqualTo("..F.P");
    }

    @Test
    void aNewDaemonContinuesFromTheStoredResult() {
        create(WEB, CHECK);
        play("---");
        tracker = new RequirementTracker(SELF);
        tracker.follow(journal.state());
        assertThat(play("++")).isEqualTo(".P");
    }

    @Test
    void aNewIncarnationChecksAgainAndEarlierReportsAreRefused() {
        create(WEB, CHECK);
        tracker.record(CHECK, Optional.empty(), now);
        var late = tracker.reports().getFirst();
        assertThat(tracker.reports()).containsExactly(late);
        assertThat(decide(new Command.GuardUp(SELF, "guard", late.incarnation(), "lan", List.of(), List.of())))
                .isEqualTo(new Changes(List.of(CHECK), List.of(CHECK)));
        assertThat(journal.decide(Proposal.of(late))).isInstanceOf(Outcome.Refused.class);
        assertThat(tracker.reports()).isEmpty();
        assertThat(play("+")).isEqualTo("P");
    }

    @Test
    void groupsShareEqualChecksOnly() {
        var other = new GroupName("other");
        var similar = program("/bin/check", "a, b");
        assertThat(create(WEB, CHECK).added()).containsExactly(CHECK);
        play("+");
        assertThat(create(other, CHECK)).isEqualTo(NONE);
        assertThat(create(new GroupName("third"), similar).added()).containsExactly(similar);
        assertThat(tracker.reports()).map(Command.ReportRequirements::group).containsExactly(other);
        assertThat(decide(new Command.DeleteGroup(WEB, OptionalLong.empty(), false))).isEqualTo(NONE);
        assertThat(decide(new Command.DeleteGroup(other, OptionalLong.empty(), false)).removed())
                .containsExactly(CHECK);
    }

    /// One check a second, `+` or `-`. Returns for each whether a pass, a failure or nothing was reported.
    private String play(String checks) {
        var reported = new StringBuilder();
        checks.chars().forEach(check -> {
            now += 1_000;
            tracker.record(CHECK, Optional.of(RequirementResult.Failure.of("at " + now, "")).filter(_ -> check == '-'),
                    now);
            var reports = tracker.reports();
            reports.forEach(this::decide);
            reported.append(reports.isEmpty() ? '.' : reports.getFirst().results().get(0).isEmpty() ? 'P' : 'F');
        });
        return reported.toString();
    }

    private Changes create(GroupName name, NodeRequirement requirement) {
        return decide(
                new Command.CreateGroup(name, new GroupSpec(List.of(), List.of(), GroupSpec.FailoverPolicy.DEFAULT,
                        List.of(), "").withRequires(List.of(requirement)), Sorted.empty(), Group.Desired.OFFLINE));
    }

    private Changes decide(Command command) {
        assertThat(journal.decide(Proposal.of(command))).isInstanceOf(Outcome.Accepted.class);
        return tracker.follow(journal.state());
    }

    private static NodeRequirement program(String... command) {
        return new NodeRequirement(new NodeRequirement.Program(List.of(command), Optional.empty()), 1_000, 3_000, 3, 2,
                false);
    }
}
