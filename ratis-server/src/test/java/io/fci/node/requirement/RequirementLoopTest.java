package io.fci.node.requirement;

import static io.fci.consensus.ratis.Lab.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.consensus.FakeJournal;
import io.fci.consensus.NotDecided;
import io.fci.core.ScenarioChanges;
import io.fci.core.command.Command;
import io.fci.core.command.Outcome;
import io.fci.core.command.Proposal;
import io.fci.core.placement.RequirementResults;
import io.fci.core.state.Group;
import io.fci.core.state.GroupName;
import io.fci.core.state.NodeName;
import io.fci.core.state.NodeRequirement;
import io.fci.core.state.RequirementResult.Failure;
import io.fci.time.PausableClock;
import io.fci.time.SystemClock;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class RequirementLoopTest {
    private static final NodeName SELF = new NodeName("n1");
    private static final NodeRequirement PATIENT = link("eth1", 60_000);

    private final FakeJournal journal = new FakeJournal(SELF, ScenarioChanges
            .of(List.of("nodes n1 n2 n3", "up n1 n2 n3", "group plain resources app offline")).getLast().after());
    private final List<Throwable> fatal = new CopyOnWriteArrayList<>();
    private final PausableClock clock = new PausableClock(new SystemClock());
    private final AtomicInteger runs = new AtomicInteger();

    @AfterEach
    void theDaemonSurvives() {
        assertThat(fatal).isEmpty();
    }

    @Test
    void aResultIsProposedUntilItIsCommittedAndNotAgain() {
        create("web", PATIENT);
        journal.failWith(Optional.of(new NotDecided.NotDone("no leader is known")));
        try (var _ = start(_ -> {
            runs.incrementAndGet();
            return Optional.empty();
        })) {
            await("a retry", () -> journal.proposed().size() > 1);
            journal.failWith(Optional.empty());
            assertThat(awaitResult("web", PATIENT)).isEmpty();

            int proposals = journal.proposed().size();
            runs.set(0);
            await("more checks", () -> runs.get() > 3);
            assertThat(journal.proposed()).hasSize(proposals);
        }
    }

    @Test
    void aHungCheckFailsRunsOnceForAllGroupsAndDelaysNoOther() {
        var hung = link("eth2", 100);
        var release = new CountDownLatch(1);
        create("web", hung, PATIENT);
        create("mail", hung);
        try (var _ = start(requirement -> {
            if (requirement.equals(hung)) {
                runs.incrementAndGet();
                release.await();
            }
            return Optional.empty();
        })) {
            assertThat(awaitResult("web", PATIENT)).isEmpty();
            assertThat(awaitResult("web", hung)).contains("no result within 100 ms");
            assertThat(awaitResult("mail", hung)).isPresent();
            assertThat(runs).hasValue(1);

            release.countDown();
            await("the recovery", () -> awaitResult("mail", hung).isEmpty());
        }
    }

    @Test
    void failuresDuringASuspensionAreNotCounted() {
        create("web", PATIENT);
        clock.suspend();
        try (var _ = start(_ -> {
            runs.incrementAndGet();
            return Optional.of(Failure.of("no carrier", ""));
        })) {
            await("more failures than allowed", () -> runs.get() > PATIENT.failures() + 1);
            assertThat(journal.proposed()).isEmpty();
            clock.resume();
            assertThat(awaitResult("web", PATIENT)).contains("no carrier");
        }
    }

    @Test
    void aCheckThatThrowsHasFailed() {
        create("web", PATIENT);
        try (var _ = start(_ -> {
            throw new IllegalArgumentException("/health?token=secret");
        })) {
            assertThat(awaitResult("web", PATIENT)).contains("internal error; see the node's log");
        }
    }

    private static NodeRequirement link(String name, long timeoutMillis) {
        return new NodeRequirement(new NodeRequirement.Link(name), 100, timeoutMillis, 3, 1, false);
    }

    private RequirementLoop start(RequirementChecker checker) {
        var loop = new RequirementLoop(SELF, journal, checker, clock, fatal::add);
        loop.start();
        return loop;
    }

    private void create(String name, NodeRequirement... requirements) {
        var spec = group("plain").spec().withRequires(List.of(requirements));
        assertThat(journal.decide(
                Proposal.of(
                        new Command.CreateGroup(new GroupName(name), spec, new TreeMap<>(), Group.Desired.OFFLINE))))
                .isInstanceOf(Outcome.Accepted.class);
    }

    private Group group(String name) {
        return journal.state().group(new GroupName(name)).orElseThrow();
    }

    /// @return the reason of the failure, if it is one
    private Optional<String> awaitResult(String name, NodeRequirement requirement) {
        await("a result", () -> RequirementResults.of(journal.state(), group(name), SELF, requirement).isPresent());
        return RequirementResults.of(journal.state(), group(name), SELF, requirement).orElseThrow().failure()
                .map(Failure::reason);
    }
}
