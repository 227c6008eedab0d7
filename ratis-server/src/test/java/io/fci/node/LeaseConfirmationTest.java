package io.fci.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fci.guard.protocol.GuardRoster;
import io.fci.resource.AgentFailed;
import io.fci.transport.guard.FakeHands;
import io.fci.transport.guard.GroupClaim;
import io.fci.transport.guard.HandsRefused;
import io.fci.transport.guard.HandsRefused.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseConfirmationTest {
    private static final GroupClaim ORDERS = new GroupClaim(1, "orders", 7);
    private static final AgentFailed LINK_DOWN = new AgentFailed("eth0 is down", Optional.of(Reason.NO_INTERFACE));

    private final FakeHands hands = new FakeHands();

    @BeforeEach
    void open() throws HandsRefused {
        hands.adopt(new UUID(0, 1), 1, 1, GuardRoster.EMPTY);
        hands.hold();
        hands.open(ORDERS);
    }

    @Test
    void aLostLinkIsNoFailureIfTheLeaseExpiresWithoutAnotherRenewal() {
        hands.leaseLeftMillis(3_000, 2_000, 1_000, 0);
        assertThatThrownBy(() -> LeaseConfirmation.beforeFailure(hands, ORDERS, LINK_DOWN))
                .isInstanceOfSatisfying(HandsRefused.class, e -> assertThat(e.reason()).isEqualTo(Reason.NO_LEASE));
    }

    @Test
    void aLostLinkIsAFailureAtTheNextRenewal() throws HandsRefused, InterruptedException {
        hands.leaseLeftMillis(3_000, 2_900, 3_000, 1);
        LeaseConfirmation.beforeFailure(hands, ORDERS, LINK_DOWN);
        assertThat(hands.left(ORDERS)).as("the first answer that it did not use").isEqualTo(Duration.ofMillis(1));
    }

    @Test
    void otherFailuresWaitForNoRenewal() throws HandsRefused, InterruptedException {
        hands.leaseLeftMillis(3_000, 1);
        LeaseConfirmation.beforeFailure(hands, ORDERS, new AgentFailed("it exited"));
        assertThat(hands.left(ORDERS)).as("the first answer that it did not use").isEqualTo(Duration.ofMillis(1));
    }
}
