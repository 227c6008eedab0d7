package io.fci.consensus.ratis.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeptSignalTest {
    @Test
    void signalsThatCameBeforeTheWaitEndItOnce() throws InterruptedException {
        var signal = new KeptSignal();
        signal.signal();
        signal.signal();
        assertThat(signal.await(1, TimeUnit.DAYS)).isTrue();
        assertThat(signal.await(0, TimeUnit.DAYS)).isFalse();
    }
}
