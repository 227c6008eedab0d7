package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.v1.ValidationResult;
import io.fci.v1.ValidationResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;

class ValidationScreenTest {
    private static final ValidationResult PASS = result(Verdict.VERDICT_PASS, "node.dns", "n1", "answers").build();

    private static ValidationResult.Builder result(Verdict verdict, String check, String subject, String message) {
        return ValidationResult.newBuilder().setVerdict(verdict).setCheck(check).setSubject(subject)
                .setMessage(message);
    }

    @Test
    void aHealthyClusterIsOneLine() {
        var screen = new ValidationScreen(List.of(PASS));
        assertThat(screen.lines(false)).containsExactly("OK  1 passed, 0 failed, 0 warnings, 0 skipped");
        assertThat(screen.lines(true)).startsWith("PASS     node.dns  n1: answers");
    }

    @Test
    void problemsShareARemedyAndSkippedChecksAReason() {
        var slow = result(Verdict.VERDICT_FAILURE, "disk.fsync", "n1", "slow").setValue(200.5).setLimit(150)
                .setUnit("ms").setRemedy("Use an SSD.");
        var unknown = result(Verdict.VERDICT_SKIPPED, "disk.fsync", "n3", "no answer from n3");
        assertThat(new ValidationScreen(List.of(slow.build(), slow.setSubject("n2").build(), unknown.build(),
                unknown.setCheck("disk.space").build(), PASS)).lines(false)).containsExactly(
                        "FAILURE  disk.fsync  n1: slow (200.5 ms, limit 150)",
                        "FAILURE  disk.fsync  n2: slow (200.5 ms, limit 150)", "         Remedy: Use an SSD.",
                        "SKIPPED  disk.fsync, disk.space: no answer from n3", "",
                        "FAILED  1 passed, 2 failed, 0 warnings, 2 skipped");
    }
}
