package io.fci.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TableWidthTest {
    private static final String NOTE = "dhcpd exited with status 1 after a stale pid file was found";

    private final Table table = new Table("", "GROUP", "ADDRESS", "NOTE");

    @BeforeEach
    void addRows() {
        table.row("dhcp", "10.77.0.50", NOTE);
        table.row("web", "10.77.0.51", "");
    }

    @Test
    void aProgramGetsOneLineForEachRow() {
        assertThat(table.lines(Integer.MAX_VALUE)).containsExactly("GROUP  ADDRESS     NOTE",
                "dhcp   10.77.0.50  " + NOTE, "web    10.77.0.51  -");
    }

    @Test
    void theLastColumnWraps() {
        assertThat(table.lines(55)).containsExactly("GROUP  ADDRESS     NOTE",
                "dhcp   10.77.0.50  dhcpd exited with status 1 after a", "                   stale pid file was found",
                "web    10.77.0.51  -");
    }

    @Test
    void noWidthLosesAWord() {
        for (int width = 16; width < 100; width++) {
            int limit = width;
            assertThat(table.lines(width)).allMatch(line -> line.length() <= limit);
            assertThat(String.join(" ", table.lines(width)).replaceAll(" +", " ")).contains(NOTE, "10.77.0.51");
        }
    }
}
