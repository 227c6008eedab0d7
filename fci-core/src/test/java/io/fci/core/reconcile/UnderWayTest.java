package io.fci.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.reconcile.Orders.EpochKey;
import io.fci.core.state.GroupName;
import org.junit.jupiter.api.Test;

class UnderWayTest {
    private static final Step OPEN = new Step.Open(new EpochKey(new GroupName("orders"), 7), 1);
    private static final Subject ORDERS = Subject.of(OPEN);

    private final UnderWay underWay = new UnderWay();

    @Test
    void aboutOneSubjectOneStepIsUnderWay() {
        long number = underWay.begin(OPEN);
        assertThat(underWay.free(ORDERS, 0)).isFalse();
        assertThat(underWay.end(number)).contains(OPEN);
        assertThat(underWay.end(number)).isEmpty();
        assertThat(underWay.free(ORDERS, 0)).isTrue();
    }

    @Test
    void theEndOfAStepThatWasClearedIsNotTheEndOfItsSuccessor() {
        long first = underWay.begin(OPEN);
        assertThat(underWay.clear()).containsExactly(first);
        long second = underWay.begin(OPEN);
        assertThat(underWay.end(first)).isEmpty();
        assertThat(underWay.number(ORDERS)).contains(second);
    }

    @Test
    void aSubjectRestsUntilItsTime() {
        underWay.rest(ORDERS, 500);
        assertThat(underWay.free(ORDERS, 499)).isFalse();
        assertThat(underWay.nextLook(10_000)).isEqualTo(500);
        assertThat(underWay.free(ORDERS, 500)).isTrue();
        underWay.wake(500);
        assertThat(underWay.nextLook(10_000)).isEqualTo(10_000);
    }
}
