package io.fci.guard.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.ZoneOffset;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class LineFormatTest {
    private static LogEntry entry(Level level, Object... fields) {
        return new LogEntry(level, 1_007, "Lease ended", Arrays.asList(fields));
    }

    @Test
    void journalLinesStartWithTheSyslogPriority() {
        assertThat(Arrays.stream(Level.values()).map(level -> LineFormat.journal().line(entry(level))))
                .containsExactly("<3>fci-guard: Lease ended", "<4>fci-guard: Lease ended",
                        "<6>fci-guard: Lease ended", "<7>fci-guard: Lease ended");
    }

    @Test
    void otherLinesStartWithTimeAndLevel() {
        assertThat(LineFormat.timestamped(ZoneOffset.ofHours(2)).line(entry(Level.WARN, "incarnation", 12)))
                .isEqualTo("1970-01-01T02:00:01.007+02:00 WARN  fci-guard: Lease ended: incarnation=12");
    }

    @Test
    void aValueCannotForgeALineOrAField() {
        assertThat(entry(Level.INFO, "a", "x\n<0>y\r\0", "b", "\" c=\\", "d", "", "e", null, "f", "g=h"))
                .hasToString("Lease ended: a=\"x\\n<0>y\\r\\u0000\" b=\"\\\" c=\\\\\" d=\"\" e=null f=\"g=h\"");
    }

    @Test
    void aLongValueIsTruncated() {
        assertThat(entry(Level.INFO, "a", "x".repeat(100_000), "b", 1))
                .hasToString("Lease ended: a=" + "x".repeat(LogEntry.MAX_VALUE_CHARS) + "... b=1");
    }
}
