package io.fci.resource;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.ResourceKind;
import io.fci.resource.AddressCare.Next;
import io.fci.transport.guard.HandsRefused.Reason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AddressCareTest {
    private static final long SECOND = 1_000_000_000L;

    private long now;

    private static AddressCare care(Optional<String> iface, boolean asks) {
        return new AddressCare(new ResourceKind.IpAddress("10.77.0.50", 24, iface, ResourceKind.Announce.DEFAULT, asks),
                false);
    }

    private AddressCare online(Optional<String> iface) {
        var care = care(iface, true);
        assertThat(care.start()).isEqualTo(new Next.Add(true));
        assertThat(care.done(now)).isInstanceOf(Next.Done.class);
        return care;
    }

    /// What clients send meanwhile is lost, and they send it again after a second at the earliest.
    @Test
    void whatWasTakenAwayIsPutBackFirstAndTheWireIsAskedThen() {
        var care = online(Optional.empty());
        care.check();
        assertThat(care.seen(false, now)).isEqualTo(new Next.Add(false));
        assertThat(care.done(now)).isEqualTo(new Next.Confirm());
        assertThat(care.done(now)).isEqualTo(new Next.Done());
        assertThat(care.mended()).isPresent();
        care.check();
        assertThat(care.seen(true, now)).as("it was asked once").isEqualTo(new Next.Done());
    }

    @Test
    void whoeverTookItMeanwhileIsNamed() {
        var care = online(Optional.empty());
        care.check();
        care.seen(false, now);
        care.done(now);
        assertThat(care.refused(Reason.ADDRESS_IN_USE, "n3 has it", false).orElseThrow())
                .isInstanceOfSatisfying(Next.Failed.class, failed -> {
                    assertThat(failed.why()).contains("something else removed it, and n3 has it");
                    assertThat(failed.reason()).contains(Reason.ADDRESS_IN_USE);
                });
    }

    @Test
    void nobodyIsAskedWhereThatIsNotWanted() {
        var care = care(Optional.empty(), false);
        care.start();
        care.done(now);
        care.check();
        care.seen(false, now);
        assertThat(care.done(now)).isEqualTo(new Next.Done());
    }

    /// It takes the interface's own address away first, and without that nobody knows where the other one belongs.
    @Test
    void aNetworkServiceMayTakeItsTime() {
        for (var iface : List.of(Optional.<String>empty(), Optional.of("eth1"))) {
            var care = online(iface);
            care.check();
            assertThat(care.seen(false, now)).isEqualTo(new Next.Add(false));
            for (int i = 0; i < 10; i++) {
                assertThat(care.refused(Reason.NO_INTERFACE, "no network", false).orElseThrow())
                        .isInstanceOf(Next.Pause.class);
                assertThat(care.again()).isEqualTo(new Next.Add(false));
            }
            assertThat(care.done(now)).isEqualTo(new Next.Confirm());
        }
    }

    /// Nobody tells of an interface by its name that it is cut off.
    @Test
    void aNamedInterfaceThatStaysAwayIsAFailureAfterTwoSeconds() {
        var care = online(Optional.of("eth1"));
        assertThat(care.check()).isEqualTo(new Next.Look());
        long waited = 0;
        var next = care.refused(Reason.NO_INTERFACE, "eth1 is down", false);
        while (next.orElseThrow() instanceof Next.Pause(var millis)) {
            waited += millis;
            assertThat(care.again()).isEqualTo(new Next.Look());
            next = care.refused(Reason.NO_INTERFACE, "eth1 is down", false);
        }
        assertThat(next).contains(new Next.Failed("eth1 is down", Optional.of(Reason.NO_INTERFACE)));
        assertThat(waited).isBetween(1_900L, 2_000L);
    }

    @Test
    void onlyWhatIsTakenAwayAgainAndAgainWithinMinutesHasFailed() {
        var care = online(Optional.empty());
        for (int i = 0; i < 100; i++) {
            takenAway(care);
            now += 40 * SECOND;
        }
        now += 300 * SECOND;
        for (int i = 0; i < 10; i++) {
            takenAway(care);
        }
        care.check();
        assertThat(care.seen(false, now)).isInstanceOf(Next.Failed.class);
    }

    private void takenAway(AddressCare care) {
        care.check();
        assertThat(care.seen(false, now)).isEqualTo(new Next.Add(false));
        care.done(now);
        care.done(now);
    }
}
