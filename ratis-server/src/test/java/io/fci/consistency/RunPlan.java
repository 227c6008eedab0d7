package io.fci.consistency;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;
import net.jqwik.api.sessions.JqwikSession;

/// The generated input of one run: a program for each client, and a schedule that has every kind of fault.
record RunPlan(List<List<Instruction>> programs, List<PlannedFault> faults) {
    static final int CLIENTS = 6;
    /// Renames stay within a pair.
    static final List<String> NAMES = List.of("a1", "a2", "b1", "b2");

    private static final int PROGRAM_LENGTH = 200;

    enum Verb {
        CREATE(6), REPLACE(2), REPLACE_IF_MATCH(4), SET_LABEL(5), REMOVE_LABEL(2), RENAME(2), RENAME_IF_MATCH(
                1), DELETE(2), DELETE_IF_MATCH(2), GET(4), LIST(3), REPEAT(5);

        private final int weight;

        Verb(int weight) {
            this.weight = weight;
        }
    }

    /// @param name an index into [#NAMES]
    /// @param choice selects labels, the age of an etag, or the request to repeat
    /// @param delay if positive, the first attempt of a write arrives this many steps later
    record Instruction(Verb verb, int name, int choice, int delay) {}

    enum FaultKind {
        KILL_FOLLOWER, KILL_LEADER, KILL_ALL, PARTITION_FOLLOWER, PARTITION_LEADER, PAUSE_FOLLOWER, PAUSE_LEADER, STALL_APPLYING, LOSE_RESPONSES, INSTALL_SNAPSHOT
    }

    /// @param variant selects the follower, and how it falls behind for a snapshot
    /// @param writes how many writes must succeed before the fault, and during it if a quorum is left
    /// @param lossy whether responses are lost at the same time
    record PlannedFault(FaultKind kind, int variant, int writes, boolean lossy) {}

    /// Generates without shrinking: thread timing is not replayable, so a smaller plan that passes proves nothing.
    static RunPlan of(long seed) {
        var plan = new AtomicReference<RunPlan>();
        JqwikSession.run(Long.toString(seed), () -> plan.set(plans().withoutEdgeCases().sample()));
        return plan.get();
    }

    private static Arbitrary<RunPlan> plans() {
        var verbs = Arbitraries.frequency(Arrays.stream(Verb.values()).map(v -> Tuple.of(v.weight, v)).toList());
        var delays = between(-60, 5).map(steps -> Math.max(0, steps));
        var programs = Combinators.combine(verbs, between(0, NAMES.size() - 1), between(0, 23), delays)
                .as(Instruction::new)
                .list().ofSize(PROGRAM_LENGTH).list().ofSize(CLIENTS);
        var faults = Combinators.combine(Arrays.stream(FaultKind.values()).map(RunPlan::faults).toList())
                .as(ArrayList::new).flatMap(Arbitraries::shuffle);
        return Combinators.combine(programs, faults).as(RunPlan::new);
    }

    private static Arbitrary<PlannedFault> faults(FaultKind kind) {
        return Combinators.combine(between(0, 3), between(5, 30), between(0, 3))
                .as((variant, writes, loss) -> new PlannedFault(kind, variant, writes, loss == 0));
    }

    private static Arbitrary<Integer> between(int min, int max) {
        return Arbitraries.integers().between(min, max).withDistribution(RandomDistribution.uniform());
    }
}
