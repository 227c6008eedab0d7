package io.fci.core.validate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.NodeName;
import io.fci.core.validate.CheckResult.Verdict;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StallCheckTest {
    private static final TimingBudget LAN = new TimingBudget("lan", 50, 300, 100, 150);
    private static final TimingBudget VM = new TimingBudget("vm", 50, 500, 100, 150);
    private static final TimingBudget RELAXED = new TimingBudget("relaxed", 200, 2_000, 300, 500);

    @Test
    void suspensionAddsTheReactionTime() {
        assertThat(VM.survivedPauseMillis(true)).isEqualTo(550);
        assertThat(VM.survivedPauseMillis(false)).isEqualTo(450);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            280  | true  | PASS    | ''
            281  | true  | WARNING | Set 'profile: vm', which survives 550 ms
            280  | false | WARNING | Set 'profile: vm', which survives 450 ms
            440  | true  | WARNING | Set 'profile: vm'
            440  | false | WARNING | Set 'profile: relaxed'
            9000 | true  | WARNING | No profile survives
            """)
    void recommendsTheFastestProfileWithHeadroom(long stall, boolean suspends, Verdict verdict, String remedy) {
        var result = new StallCheck(new NodeName("n1"), LAN, suspends, List.of(LAN, VM, RELAXED)).judge(stall);
        assertThat(result.verdict()).isEqualTo(verdict);
        assertThat(result.remedy()).startsWith(remedy);
        assertThat(result.measure().orElseThrow().value()).isEqualTo((double) stall);
    }
}
