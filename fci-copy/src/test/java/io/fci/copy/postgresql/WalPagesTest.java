package io.fci.copy.postgresql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WalPagesTest {
    private final WalPages pages = new WalPages(0x2000, 0x1000000);

    @ParameterizedTest
    @CsvSource({"0x1002018, 0x1002000", "0x1000028, 0x1000000", "0x1002028, 0x1002028", "0x1001FF8, 0x1001FF8"})
    void aRecordThatFillsItsPageEndsBeforeTheNextHeader(long start, long previousEnd) {
        assertThat(pages.endOfPreviousRecord(start)).isEqualTo(previousEnd);
    }

    @ParameterizedTest
    @CsvSource({"0x1000028, 34, 0x1000050", "0x1001FD8, 34, 0x1002000", "0x1001FE0, 34, 0x1002020",
            "0x1FFFFE0, 34, 0x2000030", "0x1001FF8, 0x2000, 0x1004028"})
    void aRecordEndsAfterTheHeadersThatItCrosses(long start, long bytes, long end) {
        assertThat(pages.endOfRecord(start, bytes)).isEqualTo(end);
    }
}
