package io.fci.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

class ResumeTest {
    @TempDir
    Path directory;

    static class Passing {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void positive(int value) {
            assertThat(value).isPositive();
        }

        @Nested
        class Inner {
            @Test
            void passes() {}
        }
    }

    static class FailingAtTheEnd {
        @Test
        void passes() {}

        @AfterAll
        static void fails() {
            throw new IllegalStateException("a lab was left behind");
        }
    }

    static class Failing {
        @Test
        void fails() {
            throw new IllegalStateException();
        }
    }

    static class Skipping {
        @Test
        void needsRoot() {
            abort();
        }
    }

    @Test
    void onlyAClassWithSkippedTestsRunsAgain() throws IOException {
        assertThat(run(Passing.class, FailingAtTheEnd.class, Skipping.class)).isEqualTo(5);
        assertThat(results()).contains("Passing PASSED 3 0 0", "FailingAtTheEnd FAILED 1 1 0",
                "Skipping SKIPPED 0 0 1");
        assertThat(directory.resolve("failures")).content().contains("a lab was left behind");
        assertThat(run(Passing.class, FailingAtTheEnd.class)).isZero();
        assertThat(run(Skipping.class)).isOne();
    }

    @Test
    void aClassWhoseResultWasCutOffRunsAgain() throws IOException {
        run(Passing.class);
        cutLastLine();
        assertThat(run(Passing.class)).isEqualTo(3);
        assertThat(run(Passing.class)).isZero();
    }

    @Test
    void aFailureCountsAlthoughItsClassWasInterrupted() throws IOException {
        run(Failing.class);
        cutLastLine();
        assertThat(run(Failing.class)).isZero();
    }

    @Test
    void theResultOfAnotherEngineDoesNotCount() throws IOException {
        Files.writeString(directory.resolve("results"), Passing.class.getName() + " jqwik PASSED 1 0 0 0s");
        assertThat(run(Passing.class)).isEqualTo(3);
    }

    private void cutLastLine() throws IOException {
        var text = Files.readString(directory.resolve("results"));
        Files.writeString(directory.resolve("results"), text.substring(0, text.length() - 1));
    }

    private List<String> results() throws IOException {
        return Files.readAllLines(directory.resolve("results")).stream()
                .map(line -> line.replaceFirst(".*\\$(\\w+) junit-jupiter(.*) \\d+s", "$1$2")).toList();
    }

    /// @return the number of tests that started
    private long run(Class<?>... classes) {
        var log = Optional.of(new ResultLog(directory));
        var request = LauncherDiscoveryRequestBuilder.request().filters(new ResumeFilter(log))
                .selectors(Stream.of(classes).map(DiscoverySelectors::selectClass).toList());
        return InnerRun.execute(request, new ResultRecorder(log)).getTestsStartedCount();
    }
}
