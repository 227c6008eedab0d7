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

    @Test
    void uninterruptedWritesPostponeEachCollectionForALimitedTime() {
        for (int check = 1; check <= 3 * HeapTrimmer.MAX_BUSY_CHECKS; check++) {
            revision++;
            assertThat(collects(MIN_BYTES)).isEqualTo(check % (HeapTrimmer.MAX_BUSY_CHECKS + 1) == 0);
        }
    }

    @Test
    void aCollectionWaitsForAFailoverAlthoughTheStateHasNotChangedYet() {
        trimmer.check();
        trimmer.suspendForFailover();
        for (int check = 0; check < HeapTrimmer.FAILOVER_CHECKS; check++) {
            assertThat(collects(MIN_BYTES)).isFalse();
        }
        assertThat(collects(MIN_BYTES)).isTrue();
    }

    @Test
    void aFlappingNodeDoesNotPreventCollections() {
        for (int check = 0; check <= HeapTrimmer.MAX_SUSPENDED_CHECKS; check++) {
            trimmer.suspendForFailover();
            assertThat(collects(MIN_BYTES)).isEqualTo(check == HeapTrimmer.MAX_SUSPENDED_CHECKS);
        }
    }

    private boolean collects(long bytes) {
        garbage = bytes;
        trimmer.check();
        return garbage == 0;
    }
}
