package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.client.MaybeDoneException;
import io.fci.client.UnavailableException;
import io.fci.v1.ErrorReason;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class UnavailableTextTest {
    private static String text(UnavailableException error, String option) {
        error.addSuppressed(new UnavailableException("n1: Connection refused"));
        error.addSuppressed(new UnavailableException("n2: cut off", ErrorReason.ERROR_REASON_NO_QUORUM, Map.of()));
        return UnavailableText.of(error, CommandSpec.create().addOption(OptionSpec.builder(option).build()),
                () -> false, false);
    }

    @Test
    void theLostQuorumComesFirstAndEachNodeHasALine() {
        assertThat(text(new UnavailableException("long"), "--local").lines()).containsExactly(
                "no quorum could be reached:", "  n1: Connection refused", "  n2: cut off",
                "next: 'fci status' names the missing voters; --local reads a node's last known state");
    }

    @Test
    void onlyAnUnconfiguredMachineGetsSetupAdvice() {
        var error = new UnavailableException("refused");
        assertThat(UnavailableText.of(error, CommandSpec.create(), () -> false, true)).startsWith("refused\nnext: ")
                .contains("--endpoint", "fci init", "fci join");
        assertThat(UnavailableText.of(error, CommandSpec.create(), () -> false, false)).isEqualTo("refused");
    }

    @Test
    void adviceNamesOnlyOptionsOfTheCommand() {
        assertThat(text(new MaybeDoneException("long", "id-7"), "--request-id")).contains("--request-id id-7");
        assertThat(text(new MaybeDoneException("long", "id-7"), "--prune")).contains("may still have been applied")
                .doesNotContain("id-7", "--local");
    }

    @Test
    void adviceDoesNotRepeatAnOptionThatWasGiven() {
        var error = new UnavailableException("long");
        error.addSuppressed(new UnavailableException("n2: cut off", ErrorReason.ERROR_REASON_NO_QUORUM, Map.of()));
        var command = CommandSpec.create().addOption(OptionSpec.builder("--local").build());
        new CommandLine(command).parseArgs("--local");
        assertThat(UnavailableText.of(error, command, () -> false, false)).endsWith("names the missing voters");
    }

    @Test
    void aWriteThatTimedOutAsksWhetherTheQuorumIsLost() {
        var error = new MaybeDoneException("long", "id-7");
        error.addSuppressed(new UnavailableException("n1: timed out"));
        assertThat(UnavailableText.of(error, CommandSpec.create(), () -> true, false)).startsWith("no quorum");
        assertThat(UnavailableText.of(error, CommandSpec.create(), () -> false, false))
                .startsWith("no node could answer").endsWith("--timeout");
    }
}
