package io.fci.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The scripts name a missing or outdated Maven or Node.js. Shell functions stand in for these tools.
class ToolVersionsTest {
    private static Shell.Ran need(String function, String versionOutput) {
        return Shell.run(Map.of("OUTPUT", versionOutput), Duration.ofSeconds(50), List.of("bash", "-ec", """
                . ../scripts/lib/packages.sh
                mvn() { echo "$OUTPUT"; }
                node() { echo "$OUTPUT"; }
                """ + function));
    }

    @ParameterizedTest
    @CsvSource({"need_build, Apache Maven 3.9.11, Maven 3.10, 3.9.11", "need_build, '', Maven 3.10, none",
            "need_linters, v24.11.0, Node.js 26, 24.11.0", "need_linters, '', Node.js 26, none"})
    void anOlderOrMissingToolIsRefusedInOneLine(String function, String output, String needed, String found) {
        var ran = need(function, output);
        assertThat(ran.code()).isOne();
        assertThat(ran.err().lines()).singleElement().asString().contains("needs " + needed, "found: " + found);
    }

    @ParameterizedTest
    @CsvSource({"need_build, Apache Maven 3.10.0", "need_build, Apache Maven 4.0.0", "need_node, v26.0.0",
            "need_node, v100.1.0"})
    void theMinimumAndNewerVersionsAreAccepted(String function, String output) {
        assertThat(need(function, output).code()).isZero();
    }
}
