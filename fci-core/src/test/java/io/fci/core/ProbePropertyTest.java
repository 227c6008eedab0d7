package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Proposal;
import io.fci.core.placement.ProbeResults;
import io.fci.core.preflight.ProbeSchedule;
import io.fci.core.state.Feature;
import io.fci.core.state.Group;
import io.fci.core.state.NodeName;
import io.fci.core.state.Ownership;
import io.fci.core.state.ProbeFinding;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/// Random commands, mixed with the rounds of each node's real [ProbeSchedule], whose reports arrive late and reordered.
class ProbePropertyTest {
    private static final int STEPS = 200;
    private static final NodeName OCCUPIED = new NodeName("c");

    @Property(tries = 30)
    void nothingStartsBesideAKnownCopyAndNoStartWaitsForever(@ForAll long seed) {
        var run = new Run(new Random(seed));
        for (int step = 0; step < STEPS; step++) {
            run.step();
        }
        run.copies = false;
        for (int round = 0; round < 5; round++) {
            run.finishEverything();
        }
        for (var group : run.state.groups().values()) {
            assertThat(ProbeResults.all(run.state, group)).isEmpty();
            assertThat(group.owner().filter(_ -> group.probes().holdsAny())).as("held: %s", group).isEmpty();
        }
    }

    /// The group is taken offline while it waits for the confirmation of a lost owner.
    @Example
    void aFindingIsNotShownWhenNoNodeProbesAnyMore() {
        nothingStartsBesideAKnownCopyAndNoStartWaitsForever(-3393611098L);
    }

    private record Running(NodeName node, ProbeSchedule.Round round, List<ProbeFinding> findings) {}

    private static final class Run {
        private final Random random;
        private final Map<NodeName, ProbeSchedule> schedules = new TreeMap<>();
        private final List<Running> running = new ArrayList<>();
        private State state = State.EMPTY.atLevel(Feature.NEWEST);
        private long now;
        private boolean copies;

        Run(Random random) {
            this.random = random;
            apply(CommandSequences.init(3));
            state.nodes().keySet().forEach(node -> schedules.put(node, new ProbeSchedule(node)));
        }

        void step() {
            now += random.nextInt(3_000);
            copies ^= random.nextInt(30) == 0;
            var command = new PlausibleCommands(random, state).next();
            apply(command instanceof Command.Released release && !(copies && release.node().equals(OCCUPIED))
                    ? ProbeSchedule.beforeRelease(state, release)
                            .map(round -> release.probed(round.group().versions().generation())).orElse(release)
                    : command);
            beginRounds();
            while (!running.isEmpty() && random.nextInt(4) > 0) {
                finish(running.remove(random.nextInt(running.size())));
            }
        }

        void finishEverything() {
            now += 600_000;
            state.groups().values().forEach(group -> group.owner().ifPresent(owner -> apply(
                    new Command.Released(owner.node(), owner.incarnation(), group.name(), owner.epoch(), List.of()))));
            beginRounds();
            while (!running.isEmpty()) {
                finish(running.removeFirst());
            }
        }

        private void beginRounds() {
            schedules.forEach((node, schedule) -> {
                schedule.registration(state).ifPresent(this::apply);
                schedule.due(state, now).forEach(round -> running.add(new Running(node, round, round.activity().stream()
                        .filter(_ -> copies && node.equals(OCCUPIED))
                        .map(spec -> new ProbeFinding(spec.name(), ProbeFinding.Kind.ACTIVE, "runs it")).toList())));
            });
        }

        private void finish(Running done) {
            var schedule = schedules.get(done.node());
            schedule.report(state, done.round(), done.findings(), Sorted.empty(), Sorted.empty())
                    .ifPresent(this::apply);
            schedule.finished(state, done.round(), now);
        }

        private void apply(Command command) {
            var before = state;
            state = Cluster.apply(state, new Entry(now, now, List.of(Proposal.of(command)))).state();
            assertThat(Invariants.broken(state)).as("after %s", command).isEmpty();
            for (var group : state.groups().values()) {
                var earlier = before.group(group.name()).flatMap(Run::startedEpoch);
                if (startedEpoch(group).isPresent() && !startedEpoch(group).equals(earlier)) {
                    assertThat(ProbeResults.blocking(state, group)).as("start after %s", command).isEmpty();
                }
            }
        }

        private static Optional<Long> startedEpoch(Group group) {
            return group.owner().filter(_ -> !group.probes().startHeld()).map(Ownership.Owned::epoch);
        }
    }
}
