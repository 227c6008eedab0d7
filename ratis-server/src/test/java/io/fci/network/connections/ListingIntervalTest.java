package io.fci.network.connections;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ListingIntervalTest {
    private final ListingInterval interval = new ListingInterval();

    @Test
    void aSlowListIsRepeatedSoonWhileClientsArrive() {
        assertThat(interval.next(2_000, 50_000)).isEqualTo(ListingInterval.MIN_MILLIS);
        assertThat(interval.next(2_000, 100_000)).isEqualTo(ListingInterval.MIN_MILLIS);
        assertThat(interval.next(2_000, 100_010)).isEqualTo(ListingInterval.MAX_MILLIS);
    }

    @Test
    void aSteadyNumberCostsATenthOfACpu() {
        assertThat(interval.next(5, 100)).isEqualTo(ListingInterval.MIN_MILLIS);
        assertThat(interval.next(120, 100)).isEqualTo(1_200);
    }
}
