package io.fci.copy.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The output of a driver program's `status`.
class ProgramStatusTest {
    @Test
    void unknownLinesAreIgnored() throws IOException {
        assertThat(ProgramVerbs.parse("role primary\n id  c1\n\nposition 7\nfollower c2 5\nconnected no\ncolour red"))
                .isEqualTo(new DriverVerbs.Report(true, "c1", 7, false, Map.of("c2", 5L)));
    }

    @Test
    void onlyTheRoleIsRequired() throws IOException {
        assertThat(ProgramVerbs.parse("role standby")).isEqualTo(new DriverVerbs.Report(false, "", 0, true, Map.of()));
        assertThatIOException().isThrownBy(() -> ProgramVerbs.parse("id c1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"role master", "id a b", "position -1", "position 9999999999999999999", "follower c2"})
    void anInvalidLineIsRefused(String line) {
        assertThatIOException().isThrownBy(() -> ProgramVerbs.parse("role standby\n" + line))
                .withMessageContaining(line);
    }
}
