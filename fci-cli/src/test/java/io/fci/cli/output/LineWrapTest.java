package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineWrapTest {
    @Test
    void continuesBelowTheTextAndKeepsLongWordsWhole() {
        assertThat(LineWrap.hanging("  ! n1 is down: see /var/lib/fci/output now\n    short", 4, 16)).isEqualTo("""
                  ! n1 is down:
                    see
                    /var/lib/fci/output
                    now
                    short\
                """);
    }

    @Test
    void leavesOutputForProgramsAlone() {
        assertThat(LineWrap.hanging("a  b   c", 4, Integer.MAX_VALUE)).isEqualTo("a  b   c");
    }
}
