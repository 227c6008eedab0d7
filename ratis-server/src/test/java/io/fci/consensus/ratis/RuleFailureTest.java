package io.fci.consensus.ratis;

import static io.fci.testing.TestTimeouts.scaled;
import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.config.ClusterEra;
import io.fci.config.NodeConfig;
import io.fci.consensus.NotDecided;
import io.fci.consensus.ratis.recovery.EraFounding;
import io.fci.consensus.ratis.recovery.RecoveryRefused;
import io.fci.consensus.ratis.recovery.RecoveryRequest;
import io.fci.consensus.ratis.recovery.RecoverySource;
import io.fci.consensus.ratis.settings.CannotStart;
import io.fci.consensus.ratis.statemachine.Applicator;
import io.fci.core.Cluster;
import io.fci.core.command.Applied;
import io.fci.core.command.Command;
import io.fci.core.command.Entry;
import io.fci.core.command.Evidence;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.command.Refusal;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.Sorted;
import io.fci.core.state.State;
import io.fci.time.SystemClock;
import io.fci.transport.PeerNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A bug in the rules, on three real Raft nodes.
@Tag("thorough")
class RuleFailureTest extends LabFixture {
    @Test
    void aThrowingRuleFailsOneRequestAndAGroupStillFailsOver()
            throws CannotStart, ExecutionException, InterruptedException {
        lab = start((state, entry) -> {
            if (creates(entry, "exception")) {
                throw new NoSuchElementException("password=secret");
            } else if (creates(entry, "assertion")) {
                throw new AssertionError("password=secret");
            } else if (creates(entry, "recursion")) {
                throw new StackOverflowError();
            } else if (creates(entry, "encoding")) {
                var unencodable = new Outcome.Refused(new Refusal(Refusal.Reason.STALE, null, Sorted.empty()));
                return new Applied(state, Collections.nCopies(entry.proposals().size(), unencodable), List.of(),
                        List.of());
            }
            return Cluster.apply(state, entry);
        });
        var web = new GroupName("web");
        for (var name : Lab.NAMES) {
            accept(Proposal.of(new Command.GuardUp(name, "guard-" + name, 0, "lan", List.of(), List.of())));
        }
        accept(Asking.create(web.value(), 1));
        accept(Proposal.of(new Command.BringOnline(web, Optional.empty(), OptionalLong.empty())));

        var broken = List.of("exception", "assertion", "recursion", "encoding");
        var names = IntStream.range(0, 40).mapToObj(i -> i % 10 == 5 ? broken.get(i / 10) : "g" + i).toList();
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            var answers = IntStream.range(0, names.size()).mapToObj(i -> clients.submit(() -> {
                var node = lab.node(Lab.NAMES.get(i % 3));
                if (broken.contains(names.get(i))) {
                    assertThat(rejection(node, Asking.create(names.get(i)))).hasMessageContaining("CreateGroup")
                            .hasMessageNotContaining("secret");
                } else {
                    Asking.accept(() -> node, Asking.create(names.get(i)));
                }
            })).toList();
            for (var answer : answers) {
                answer.get();
            }
        }
        assertThat(Lab.NAMES.stream().flatMap(name -> lab.node(name).ruleFailures().stream())).isNotEmpty()
                .noneMatch(text -> text.contains("secret"));

        lab.killAll();
        lab.startAll();
        var state = accept(Proposal.of(new Command.Barrier()));
        assertThat(state.groups()).hasSize(1 + names.size() - broken.size());

        var owner = state.groups().get(web).owner().orElseThrow().node();
        lab.kill(owner);
        state = accept(Proposal.of(new Command.NodeLost(owner, state.nodes().get(owner).life().last(),
                new Evidence.Dead("it has crashed"))));
        assertThat(state.groups().get(web).owner().orElseThrow().node()).isNotEqualTo(owner);
    }

    @Test
    void aLoopThatRepeatsARejectedCommandIsSlowedDown() throws Exception {
        lab = start((state, entry) -> {
            if (entry.proposals().stream().anyMatch(each -> each.command() instanceof Command.TimePassed)) {
                throw new IllegalStateException("a bug");
            }
            return Cluster.apply(state, entry);
        });
        long began = System.nanoTime();
        for (var name : Lab.NAMES) {
            rejection(lab.node(name), Proposal.of(new Command.TimePassed(Sorted.emptySet())));
        }
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofMillis(1_500));
    }

    @Test
    void aNewLeaderEvaluatesOnlyAfterItHasAppliedItsPredecessorsEntries() throws Exception {
        var applies = new CompletableFuture<Void>();
        lab = start((state, entry) -> {
            if (creates(entry, "first") && Lab.isApplying()) {
                applies.orTimeout(scaled(30), TimeUnit.SECONDS).join();
            }
            return failOnSecondAfterFirst(state, entry);
        });
        var old = lab.leader();
        var survivor = lab.node(lab.follower());
        accept(Asking.create("first"));
        lab.kill(old);
        Lab.await("a successor", () -> survivor.leadership().leader().filter(not(old::equals)).isPresent());
        assertThatThrownBy(() -> Asking.once(survivor, Asking.create("second")))
                .hasCauseInstanceOf(NotDecided.NotDone.class);

        applies.complete(null);
        rejection(survivor, Asking.create("second"));
    }

    @Test
    void anEvaluationFromAnEarlierLeadershipAppendsNothing() throws Exception {
        var evaluating = new AtomicBoolean();
        var evaluated = new CompletableFuture<Void>();
        lab = start((state, entry) -> {
            if (creates(entry, "second") && !evaluating.getAndSet(true)) {
                evaluated.orTimeout(scaled(60), TimeUnit.SECONDS).join();
            }
            return failOnSecondAfterFirst(state, entry);
        });
        var leader = lab.leader();
        var other = lab.follower();
        var second = lab.node(leader).propose(Asking.create("second"));
        Lab.await("the evaluation", evaluating::get);
        handOver(other);
        Asking.untilAnswered(() -> lab.node(other), Asking.create("first"));
        handOver(leader);
        evaluated.complete(null);

        assertThatThrownBy(second::join).hasCauseInstanceOf(NotDecided.class);
        assertThat(accept(Asking.create("third")).groups()).hasSize(2);
    }

    @Test
    void aRecoveryStopsBeforeAnEntryThatIsInTheLogAlready() throws Exception {
        var broken = new AtomicBoolean();
        Applicator rules = (state, entry) -> broken.get()
                ? failOnSecondAfterFirst(state, entry)
                : Cluster.apply(state, entry);
        lab = start(rules);
        for (var name : List.of("first", "second", "third")) {
            accept(Asking.create(name));
        }
        Lab.await("n1 has all", () -> lab.node(N1).state().groups().size() == 3 && lab.endsWithACommitRecord(N1));
        lab.killAll();
        broken.set(true);
        var starting = lab.starting(N1);
        Lab.await("n1 ends", () -> lab.fatal.containsKey(N1));
        starting.exceptionally(_ -> null).join();
        lab.killAll();
        var hint = Pattern.compile("'fci recover --before (\\d+)'").matcher(lab.fatal.get(N1).getMessage());
        assertThat(hint.find()).isTrue();
        long index = Long.parseLong(hint.group(1));

        var config = Lab.withoutPeers(lab.config(N1));
        for (var late : List.of(OptionalLong.empty(), OptionalLong.of(index + 1))) {
            assertThatThrownBy(() -> RecoverySource.ofLog(config, rules, late)).isInstanceOf(RecoveryRefused.class)
                    .hasMessageContaining("fci recover --before " + index + " ");
        }
        assertThatThrownBy(() -> RecoverySource.ofLog(config, rules, OptionalLong.of(index + 1_000)))
                .isInstanceOf(RecoveryRefused.class).hasMessageContaining("has no entry");
        assertThatThrownBy(() -> RecoverySource.ofLog(config, rules, OptionalLong.of(1)))
                .isInstanceOfSatisfying(RecoveryRefused.class, refused -> assertThat(refused.invalidInput()).isTrue())
                .hasMessageContaining("no state of the cluster precedes log entry 1,");

        assertThat(recover(config, rules, index, true))
                .anyMatch(line -> line.matches("Discarded: +log entries " + index + " to \\d+; their commands: "
                        + "CreateGroup second by tester \\(" + index + "\\), CreateGroup third by tester .*"));
        assertThat(ClusterEra.stored(config.data())).isEmpty();
        recover(config, rules, index, false);

        var recovered = config.inEra(ClusterEra.stored(config.data()));
        assertThatThrownBy(() -> RecoverySource.ofLog(recovered, rules, OptionalLong.of(0)))
                .isInstanceOf(RecoveryRefused.class).hasMessageContaining("snapshot includes");
        lab.fatal.clear();
        try (var journal = new RaftJournal(PeerNetwork.of(recovered, Optional.empty()), rules, new SystemClock(),
                Lab.NO_DUTIES, cause -> lab.fatal.put(N1, cause))) {
            journal.start();
            rejection(journal, Asking.create("second"));
            Asking.untilAnswered(() -> journal, Asking.create("fourth"));
            assertThat(journal.state().groups().keySet()).extracting(GroupName::value)
                    .containsExactly("first", "fourth");
        }
    }

    private static List<String> recover(NodeConfig config, Applicator rules, long before, boolean dryRun)
            throws RecoveryRefused, CannotStart, IOException {
        var lines = new ArrayList<String>();
        new EraFounding(config, Optional.empty(), RecoverySource.ofLog(config, rules, OptionalLong.of(before)))
                .run(new RecoveryRequest(Optional.of(Set.of("n2", "n3")), 0, dryRun), new SystemClock(), lines::add);
        return lines;
    }

    private Lab start(Applicator rules) throws CannotStart {
        return Lab.relaxed(data, 20_000, rules);
    }

    private static Applied failOnSecondAfterFirst(State state, Entry entry) {
        if (creates(entry, "second") && state.group(new GroupName("first")).isPresent()) {
            throw new IllegalStateException("a bug");
        }
        return Cluster.apply(state, entry);
    }

    private static boolean creates(Entry entry, String group) {
        return entry.proposals().stream().anyMatch(
                each -> each.command() instanceof Command.CreateGroup create && create.group().value().equals(group));
    }

    private void handOver(NodeName to) {
        Lab.await(to + " leads", () -> {
            var leader = lab.leader();
            if (!leader.equals(to)) {
                lab.node(leader).handOver(to).exceptionally(_ -> false).join();
            }
            return leader.equals(to);
        });
    }

    /// @return the leader's state afterwards
    private State accept(Proposal proposal) {
        var asked = new AtomicReference<RaftJournal>();
        assertThat(Asking.untilAnswered(() -> asked.updateAndGet(_ -> lab.node(lab.leader())), proposal))
                .isInstanceOf(Outcome.Accepted.class);
        return asked.get().state();
    }

    /// Asks again after an election.
    private static Throwable rejection(RaftJournal journal, Proposal proposal) {
        var failure = new AtomicReference<Throwable>();
        Lab.await("a failed rule", () -> {
            failure.set(journal.propose(proposal).handle((_, error) -> error).join());
            assertThat(failure.get()).isInstanceOf(NotDecided.class);
            return failure.get() instanceof NotDecided.RuleFailed;
        });
        return failure.get();
    }
}
