package io.fci.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;

class TestTimeoutsTest {
    @ExtendWith(ScaledTimeoutExtension.class)
    @Timeout(value = 10, unit = TimeUnit.MILLISECONDS)
    static class Sample {
        @Test
        void hangs() throws InterruptedException {
            new CountDownLatch(1).await();
        }

        @Test
        @Timeout(600)
        void fails() {
            throw new IllegalStateException("its own failure");
        }

        @Test
        @Timeout(600)
        void passes() {}
    }

    @Test
    void theExtensionEnforcesScaledTimeoutsInPlaceOfJUnit() {
        var summary = InnerRun.execute(LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Sample.class))
                .configurationParameter(Timeout.TIMEOUT_MODE_PROPERTY_NAME, "disabled"));
        assertThat(summary.getTestsSucceededCount()).isOne();
        assertThat(summary.getFailures()).map(failure -> failure.getException().getMessage()).containsExactlyInAnyOrder(
                "its own failure", "timed out after " + TestTimeouts.scaled(Duration.ofMillis(10)));
    }

    @Test
    void theFactorIsOneUnlessItIsSet() {
        assertThat(TestTimeouts.parseFactor("")).isOne();
        assertThat(TestTimeouts.parseFactor("12")).isEqualTo(12);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "-1", "1.5", "100", "08", "slow"})
    void anInvalidFactorIsRefused(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> TestTimeouts.parseFactor(text))
                .withMessageContaining("FCI_TIMEOUT_SCALE");
    }
}
