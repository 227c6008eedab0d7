package io.fci.server;

import static io.fci.server.HeapTrimmer.MIN_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapTrimmerTest {

    private long revision;
    private long live = MIN_BYTES / 8;
    private long garbage;
    private final HeapTrimmer trimmer = new HeapTrimmer(() -> revision, () -> live + garbage, () -> garbage = 0);

    @Test
    void aSmallHeapIsLeftAlone() {
        trimmer.check();
        assertThat(collects(MIN_BYTES - live - 1)).isFalse();
        assertThat(collects(MIN_BYTES - live)).isTrue();
    }

    @Test
    void aCollectionWaitsWhileTheStateChanges() {
        trimmer.check();
        revision++;
        assertThat(collects(MIN_BYTES)).isFalse();
        assertThat(collects(MIN_BYTES)).isTrue();
    }

    @Test
    void aLargeHeapIsCollectedAgainOnlyWhenItHasDoubled() {
        live = MIN_BYTES;
        trimmer.check();
        assertThat(collects(1)).isTrue();
        assertThat(collects(live - 1)).isFalse();
        assertThat(collects(live)).isTrue();
    }

    private boolean collects(long bytes) {
        garbage = bytes;
        trimmer.check();
        return garbage == 0;
    }
}
