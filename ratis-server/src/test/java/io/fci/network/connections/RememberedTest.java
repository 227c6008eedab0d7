package io.fci.network.connections;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.NodeName;
import io.fci.transport.guard.Hands;
import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RememberedTest {
    private static final InetAddress ONE = InetAddress.ofLiteral("10.77.0.50");
    private static final InetAddress TWO = InetAddress.ofLiteral("10.77.0.51");
    private static final NodeName N1 = new NodeName("n1");
    private static final NodeName N2 = new NodeName("n2");

    private final Remembered remembered = new Remembered();

    private static ClientConnection to(InetAddress address, int port) {
        return new ClientConnection(address, new Peer(80, InetAddress.ofLiteral("10.77.0.100"), port));
    }

    @Test
    void whatANodeSaysReplacesWhatItSaidBefore() {
        remembered.tell(N1, List.of(to(ONE, 1)));
        remembered.tell(N1, List.of(to(ONE, 2)));
        assertThat(remembered.take(ONE)).containsExactly(to(ONE, 2).peer());
    }

    @Test
    void whatIsTakenIsForgottenAndNothingElse() {
        remembered.tell(N1, List.of(to(ONE, 1), to(TWO, 2)));
        remembered.tell(N2, List.of(to(ONE, 3)));
        assertThat(remembered.take(ONE)).containsExactlyInAnyOrder(to(ONE, 1).peer(), to(ONE, 3).peer());
        assertThat(remembered.take(ONE)).isEmpty();
        assertThat(remembered.take(TWO)).containsExactly(to(TWO, 2).peer());
    }

    @Test
    void aReportThatArrivesAfterTheStartIsDeliveredWithoutWhatWasTaken() throws Exception {
        var late = new LinkedBlockingQueue<List<Peer>>();
        remembered.tell(N1, List.of(to(ONE, 1)));
        remembered.follow(ONE, remembered.take(ONE), late::add);
        remembered.tell(N1, List.of(to(ONE, 1), to(ONE, 2), to(TWO, 3)));
        assertThat(late.poll(scaled(30), TimeUnit.SECONDS)).containsExactly(to(ONE, 2).peer());
        remembered.tell(N1, List.of(to(ONE, 2), to(ONE, 4)));
        assertThat(late.poll(scaled(30), TimeUnit.SECONDS)).containsExactly(to(ONE, 4).peer());
    }

    @Test
    void connectionsBeyondTheFirstRequestFollow() throws Exception {
        var late = new LinkedBlockingQueue<List<Peer>>();
        remembered.tell(N1, IntStream.rangeClosed(1, 1_500).mapToObj(port -> to(ONE, port)).toList());
        remembered.follow(ONE, remembered.take(ONE), late::add);
        assertThat(late.poll(scaled(30), TimeUnit.SECONDS)).hasSize(500);
    }

    @Test
    void noMoreAreTakenThanCanBeTold() {
        remembered.tell(N1, IntStream.rangeClosed(1, 1_500).mapToObj(port -> to(ONE, port)).toList());
        assertThat(remembered.take(ONE)).hasSize(Hands.MOST_PEERS);
    }
}
