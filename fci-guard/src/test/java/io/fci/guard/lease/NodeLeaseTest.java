package io.fci.guard.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Datagram;
import io.fci.guard.protocol.Profile;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class NodeLeaseTest {
    private static final Profile LAN = Profile.LAN;
    private static final long BEGIN = 1_000;

    private final NodeLease lease = new NodeLease(LAN, new TreeSet<>(List.of("a", "b", "c")),
            new Vitals("a", LAN, List.of("b", "c")), new QuorumContact("a"));

    @Test
    void whatWasMissedIsNotSentLater() {
        assertThat(lease.renew(BEGIN)).as("no incarnation yet").isEmpty();
        lease.begin(BEGIN, 7);
        assertThat(lease.renew(BEGIN)).map(Datagram.Renew::incarnation).hasValue(7L);
        assertThat(lease.renew(BEGIN)).isEmpty();
        long late = BEGIN + 10 * LAN.renewNanos();
        assertThat(lease.nextRenewal(BEGIN)).isEqualTo(BEGIN + LAN.renewNanos());
        assertThat(lease.renew(late)).isPresent();
        assertThat(lease.renew(late + LAN.renewNanos() - 1)).isEmpty();
        assertThat(lease.renew(late + LAN.renewNanos())).isPresent();
    }

    @Test
    void itLastsLongerOnlyByTheAnswerThatCompletesAMajority() {
        lease.begin(BEGIN, 7);
        var renewal = lease.renew(BEGIN).orElseThrow();
        long now = BEGIN + 100;
        assertThat(lease.acknowledged(now, "a", ack(renewal))).isFalse();
        assertThat(lease.acknowledged(now, "b", ack(renewal))).isTrue();
        assertThat(lease.holder().state()).isEqualTo(LeaseState.HELD);
        assertThat(lease.acknowledged(now, "c", ack(renewal))).as("adds nothing").isFalse();
        long end = BEGIN + LAN.leaseNanos();
        assertThat(lease.holder().deadline()).hasValue(end);
        assertThat(lease.holder().isOverdue(end - 1)).isFalse();
        assertThat(lease.holder().isOverdue(end)).isTrue();
        assertThat(lease.renew(end)).as("what has ended is not asked for").isEqualTo(Optional.empty());
        lease.end();
        assertThat(lease.holder().isOverdue(end)).as("what follows was done").isFalse();
    }

    private static Datagram.Ack ack(Datagram.Renew renewal) {
        return new Datagram.Ack(1, "a", renewal.incarnation(), renewal.seq(), renewal.sentNanos(), renewal.sentNanos());
    }
}
