package io.fci.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.command.Outcome;
import io.fci.core.state.State;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a release decided is decided by this one, too: its nodes share a log with these while a cluster is upgraded, and what they
/// recorded is replayed for ever. A failure here means two nodes with two truths: put the changed rule behind a feature
/// ([io.fci.core.state.Feature]), and never touch the file.
class DecisionsTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden");

    @TestFactory
    Stream<DynamicTest> theFirstReleaseDecidedAlike() throws IOException {
        return replayAll("first-release.decisions");
    }

    @TestFactory
    Stream<DynamicTest> theSecondReleaseDecidedAlike() throws IOException {
        return replayAll("second-release.decisions");
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> theThirdReleaseDecidedAlike() throws IOException {
        return replayAll("third-release.decisions");
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> theFourthReleaseDecidedAlike() throws IOException {
        return replayAll("fourth-release.decisions");
    }

    @TestFactory
    @Tag("thorough")
    Stream<DynamicTest> theFifthReleaseDecidedAlike() throws IOException {
        return replayAll("fifth-release.decisions");
    }

    @ParameterizedTest
    @CsvSource({"fourth-release, 62", "fifth-release, 63"})
    @Tag("thorough")
    void aReleaseAcceptedEachOfItsCommands(String release, int commands) throws IOException {
        var accepted = Decisions.read(GOLDEN.resolve(release + ".decisions")).stream()
                .flatMap(log -> log.decisions().stream())
                .filter(decision -> decision.outcomes().getFirst() instanceof Outcome.Accepted)
                .map(decision -> decision.entry().proposals().getFirst().command().getClass().getSimpleName());
        assertThat(accepted.distinct()).hasSize(commands);
    }

    private static Stream<DynamicTest> replayAll(String file) throws IOException {
        return Decisions.read(GOLDEN.resolve(file)).stream()
                .map(log -> DynamicTest.dynamicTest(log.log(), () -> replay(log)));
    }

    private static void replay(Decisions log) {
        var state = State.EMPTY.atLevel(log.level());
        for (var decision : log.decisions()) {
            var applied = Cluster.apply(state, decision.entry());
            assertThat(applied.outcomes()).as("answer to %s", decision.entry()).isEqualTo(decision.outcomes());
            assertThat(Decisions.digest(applied.state())).as("digest of the state after %s: %s", decision.entry(),
                    applied.events()).isEqualTo(decision.state());
            state = applied.state();
        }
    }
}
