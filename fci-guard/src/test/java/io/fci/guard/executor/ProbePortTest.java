package io.fci.guard.executor;

import static io.fci.guard.executor.ExecutorFixture.refusal;
import static io.fci.guard.executor.ExecutorFixture.until;
import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.host.LoopbackMachine;
import io.fci.guard.host.Machine;
import io.fci.guard.lease.MachineEffect;
import io.fci.guard.lease.MachineEvent;
import io.fci.guard.protocol.Claim;
import io.fci.guard.protocol.GroupStopReason;
import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsReason;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.ToGuard;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real listeners on a machine without a gate. [KernelSuspensionTest] covers the gate and IPv6.
class ProbePortTest {
    private static final Claim ORDERS = new Claim(1, "orders", 7);
    private static final Claim OTHER = new Claim(1, "other", 8);
    private static final InetAddress NODE = InetAddress.ofLiteral("127.77.42.11");
    private static final InetAddress SECOND = InetAddress.ofLiteral("127.77.42.12");
    private static final InetAddress VIP = InetAddress.ofLiteral("127.77.42.50");
    private static final InetAddress OTHER_VIP = InetAddress.ofLiteral("127.77.42.51");
    private static final HandsAnswer EVERYWHERE = new HandsAnswer.Said(true, "");

    private final List<AutoCloseable> sockets = new ArrayList<>();
    private Machine machine;
    private ExecutorFixture guard;
    private int port;

    @BeforeEach
    void acquire(@TempDir Path run) throws IOException {
        port = reservePort();
        machine = LoopbackMachine.in(run);
        guard = new ExecutorFixture(machine, run, false, false, false);
        guard.acquire();
    }

    @AfterEach
    void theTeardownClosesEveryPort() throws Exception {
        guard.tearDown();
        for (var socket : sockets) {
            socket.close();
        }
        assertThat(answering()).isEmpty();
    }

    @Test
    void itAnswersFromItsOpeningUntilItsAddressIsRemoved() throws IOException {
        addAddress(ORDERS, VIP);
        assertThat(answering()).isEmpty();
        assertThat(guard.succeed(probePort(ORDERS, VIP))).isEqualTo(EVERYWHERE);
        assertThat(answering()).containsExactly(NODE, SECOND, VIP);
        guard.succeed(new HandsRequest.RemoveAddress(ORDERS, "ip", VIP, true));
        assertThat(answering()).isEmpty();
        assertThat(refusal(guard.send(probePort(ORDERS, VIP)).join())).isEqualTo(HandsReason.NOT_RUNNING);
        start(ORDERS, VIP);
        assertThat(answering()).containsExactly(NODE, SECOND, VIP);
    }

    @Test
    void theNextDaemonKeepsOnlyThePortsOfOnlineResources() throws IOException {
        start(ORDERS, VIP);
        start(OTHER, OTHER_VIP);
        guard.executor.keep(new ToGuard.Keep(ORDERS, "ip", Optional.of("online")));
        guard.succeed(new HandsRequest.TakeOver(1, 0));
        assertThat(answering()).containsExactly(NODE, SECOND, VIP);
        assertThat(guard.succeed(probePort(ORDERS, VIP))).isEqualTo(EVERYWHERE);
    }

    @Test
    void aSharedPortClosesWithItsLastGroup() throws Exception {
        start(ORDERS, VIP);
        start(OTHER, OTHER_VIP);
        guard.executor.apply(new MachineEffect.KillGroup(ORDERS, GroupStopReason.IO_URING));
        guard.await(new MachineEvent.Stopped(ORDERS, GroupStopReason.IO_URING));
        assertThat(answering()).containsExactly(NODE, SECOND, OTHER_VIP);
        guard.executor.apply(new MachineEffect.HandOver(OTHER));
        guard.await(new MachineEvent.Stopped(OTHER, GroupStopReason.HANDED_OVER));
        assertThat(answering()).isEmpty();
    }

    @Test
    void aSuspensionClosesItAndOnlyTheSurvivorsReopenIt() throws Exception {
        start(ORDERS, VIP);
        start(OTHER, OTHER_VIP);
        suspend();
        guard.executor.apply(new MachineEffect.KillGroup(OTHER, GroupStopReason.IO_URING));
        guard.await(new MachineEvent.Stopped(OTHER, GroupStopReason.IO_URING));
        guard.resume();
        assertThat(answering()).containsExactly(NODE, SECOND, VIP);
    }

    @Test
    void aPortThatWasTakenDuringASuspensionFailsTheNextCheck() throws Exception {
        start(ORDERS, VIP);
        suspend();
        occupy(VIP);
        guard.resume();
        assertThat(refusal(guard.send(probePort(ORDERS, VIP)).join())).isEqualTo(HandsReason.SYSTEM);
    }

    @Test
    void aPortThatIsTakenOnTheVirtualIpOpensNowhere() throws IOException {
        var other = occupy(VIP);
        addAddress(ORDERS, VIP);
        assertThat(guard.send(probePort(ORDERS, VIP)).join()).isInstanceOfSatisfying(HandsAnswer.Refused.class,
                refused -> assertThat(refused.sentence()).contains("port " + port + " of 127.77.42.50"));
        other.close();
        assertThat(answering()).isEmpty();
    }

    @Test
    void aPortThatIsTakenOnTheNodeIsReportedAndLeftToItsProgram() throws IOException {
        var other = occupy(NODE);
        addAddress(ORDERS, VIP);
        var answer = (HandsAnswer.Said) guard.succeed(probePort(ORDERS, VIP));
        assertThat(answer.well()).isFalse();
        assertThat(answer.words()).contains("port " + port + " of 127.77.42.11");
        other.close();
        assertThat(guard.succeed(probePort(ORDERS, VIP))).isEqualTo(answer);
        assertThat(answering()).containsExactly(SECOND, VIP);

        guard.succeed(new HandsRequest.Kill(ORDERS, "ip"));
        start(ORDERS, VIP);
        assertThat(answering()).containsExactly(NODE, SECOND, VIP);
    }

    @Test
    void anotherNumberReplacesThePort() throws IOException {
        start(ORDERS, VIP);
        int first = port;
        port = reservePort();
        guard.succeed(probePort(ORDERS, VIP));
        assertThat(answering()).containsExactly(NODE, SECOND, VIP);
        assertThat(answering(first)).isEmpty();
    }

    @Test
    void aGroupWhoseAddressWasRemovedByAnotherProgramIsNotReleasedWithItsPort(@TempDir Path run) throws Exception {
        var fake = new FakeMachine();
        guard = new ExecutorFixture(fake, run, false, false, false);
        guard.acquire();
        start(ORDERS, VIP);
        fake.present.clear();
        // Restored by the daemon's check, and removed again.
        addAddress(ORDERS, VIP);
        fake.present.clear();
        assertThat(refusal(guard.send(new HandsRequest.Close(ORDERS)).join())).isEqualTo(HandsReason.NOT_STOPPED);
        guard.succeed(new HandsRequest.RemoveAddress(ORDERS, "ip", VIP, false));
        guard.succeed(new HandsRequest.Close(ORDERS));
    }

    @Test
    void moreConnectionsThanOneRoundTakesAreAllClosed() throws IOException {
        start(ORDERS, VIP);
        var clients = new ArrayList<Socket>();
        for (int i = 0; i < 200; i++) {
            clients.add(new Socket(NODE, port));
            sockets.add(clients.getLast());
        }
        for (var client : clients) {
            assertClosedByTheGuard(client);
        }
    }

    /// Nobody else gets the number while one loopback address listens on it.
    private int reservePort() throws IOException {
        var reservation = new ServerSocket(0, 1, InetAddress.ofLiteral("127.77.42.1"));
        sockets.add(reservation);
        return reservation.getLocalPort();
    }

    private ServerSocket occupy(InetAddress address) throws IOException {
        var other = new ServerSocket(port, 1, address);
        sockets.add(other);
        return other;
    }

    private void suspend() throws Exception {
        guard.suspend();
        until("the addresses are gone", () -> machine.addresses().marked().isEmpty());
        assertThat(answering()).isEmpty();
    }

    private void addAddress(Claim group, InetAddress address) {
        guard.succeed(new HandsRequest.Open(group));
        guard.succeed(new HandsRequest.AddAddress(group, "ip", address, 8, Optional.empty(), false, 0, 10));
    }

    private HandsRequest probePort(Claim group, InetAddress address) {
        return new HandsRequest.OpenProbePort(group, "ip", address, port, List.of(NODE, SECOND));
    }

    private void start(Claim group, InetAddress address) {
        addAddress(group, address);
        assertThat(guard.succeed(probePort(group, address))).isEqualTo(EVERYWHERE);
    }

    private List<InetAddress> answering() throws IOException {
        return answering(port);
    }

    private static List<InetAddress> answering(int port) throws IOException {
        var answering = new ArrayList<InetAddress>();
        for (var address : List.of(NODE, SECOND, VIP, OTHER_VIP)) {
            try (var client = new Socket(address, port)) {
                assertClosedByTheGuard(client);
                answering.add(address);
            } catch (ConnectException refused) {
                continue;
            }
        }
        return answering;
    }

    private static void assertClosedByTheGuard(Socket client) throws IOException {
        client.setSoTimeout((int) scaled(ExecutorFixture.TIMEOUT_MILLIS));
        assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
}
