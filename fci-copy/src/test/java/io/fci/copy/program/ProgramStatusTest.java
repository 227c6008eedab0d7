package io.fci.copy.program;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.copy.driver.ServerRefusal;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.FinalPosition;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The output of a driver program's `status`.
class ProgramStatusTest {
    private static final CopyFacts DURABLE = CopyFacts.NONE
            .withPersistence(Optional.of(FinalPosition.Persistence.AT_STOP));

    @Test
    void aDriverCanSayThatItsServerIsAliveButRefuses() throws IOException {
        var facts = ProgramVerbs.parse("role primary\nrefuses  writes\ndisk fails\ndurable no").facts();
        assertThat(facts.faults()).containsExactly(CopyFacts.Fault.REFUSES_WRITES, CopyFacts.Fault.CANNOT_STORE);
        assertThat(facts.persistence()).contains(FinalPosition.Persistence.NONE);
        assertThatThrownBy(() -> ProgramVerbs.parse("refuses driver")).isInstanceOf(ServerRefusal.class);
    }

    @Test
    void unknownLinesAreIgnored() throws IOException {
        assertThat(ProgramVerbs.parse("role primary\n id  c1\n\nposition 7\nfollower c2 5\nconnected no\ncolour red"))
                .isEqualTo(
                        new DriverVerbs.Report(true, "c1", OptionalLong.empty(), 7, false, Map.of("c2", 5L), DURABLE));
    }

    @Test
    void onlyTheRoleIsRequired() throws IOException {
        assertThat(ProgramVerbs.parse("role standby"))
                .isEqualTo(new DriverVerbs.Report(false, "", OptionalLong.empty(), 0, true, Map.of(), DURABLE));
        assertThatIOException().isThrownBy(() -> ProgramVerbs.parse("id c1"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"role master", "id a b", "position -1", "position 9999999999999999999", "follower c2"})
    void anInvalidLineIsRefused(String line) {
        assertThatIOException().isThrownBy(() -> ProgramVerbs.parse("role standby\n" + line))
                .withMessageContaining(line);
    }
}
