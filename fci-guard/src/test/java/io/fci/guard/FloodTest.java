package io.fci.guard;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.HandsAnswer;
import io.fci.guard.protocol.HandsRequest;
import io.fci.guard.protocol.LeaseHealth;
import io.fci.guard.protocol.Profile;
import io.fci.guard.protocol.ToDaemon;
import io.fci.guard.testbed.Deadline;
import io.fci.guard.testbed.GuardNode;
import io.fci.guard.testbed.ThreeGuards;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What arrives at the lease port and is no member's, as fast as one sender can, 50,000 a second at most, for some seconds:
/// no lease is lost, nobody is called silent, everything is counted. Real guards, in the times of a local network with some
/// patience, or in those of `-Dguard.profile`.
@Tag("thorough")
class FloodTest extends ThreeGuardsFixture {
    private static final Profile PROFILE = GuardNode.times("lan");
    // Several leases long.
    private static final int SECONDS = 2;

    /// Sends what the arguments say: target, own address (with its lease port, shared with the guard that lives there, or
    /// none: a stranger), kind. `replay` first records what that guard sends to the target, and sends that again and again.
    private static final String SENDER = """
            import os, random, socket, sys, time
            target, own, kind, seconds, most = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4]), int(sys.argv[5])
            s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
            if own != '-':
                s.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
                s.bind((own, 7400))
            random.seed(42)
            recorded = []
            if kind in ('replay', 'truncated', 'forged'):
                wire = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(3))
                while len(recorded) < 20:
                    packet = wire.recv(2000)
                    head = (packet[0] & 15) * 4
                    if (packet[9] == 17 and socket.inet_ntoa(packet[12:16]) == own
                            and socket.inet_ntoa(packet[16:20]) == target and len(packet) > head + 8):
                        recorded.append(packet[head + 8:])
                wire.close()
            if kind == 'garbage':
                say = [random.randbytes(random.randint(1, 600)) for _ in range(200)]
            elif kind == 'replay':
                say = recorded
            elif kind == 'truncated':
                say = [each[:random.randint(1, len(each) - 1)] for each in recorded]
            else:
                # The same lives and a number that is far ahead; the seal cannot be right.
                say = [each[:42] + (1 << 40 | i).to_bytes(8, 'big') + each[50:-16] + random.randbytes(16)
                       for i, each in enumerate(recorded)]
            os.nice(10)
            s.setblocking(False)
            sent, begin = 0, time.monotonic()
            while True:
                passed = time.monotonic() - begin
                # A busy machine needs longer for the same flood.
                if passed >= seconds and sent > 5000 * seconds:
                    break
                while sent < passed * most:
                    try:
                        s.sendto(say[sent % len(say)], (target, 7400))
                    except BlockingIOError:
                        break
                    sent += 1
                time.sleep(0.0005)
            print(sent)
            """;

    FloodTest() {
        super(PROFILE);
    }

    @Test
    void garbageOfAStranger() throws Exception {
        flood("x", "-", "garbage", LeaseHealth::strangers);
    }

    @Test
    void garbageFromAPeersAddress() throws Exception {
        flood("b", ThreeGuards.address("b"), "garbage", health -> b(health).malformed());
    }

    @Test
    void whatAPeerHasSaidBeforeFromItsAddress() throws Exception {
        flood("b", ThreeGuards.address("b"), "replay", health -> b(health).repeated());
    }

    @Test
    void thePartsOfWhatAPeerHasSaid() throws Exception {
        flood("b", ThreeGuards.address("b"), "truncated", health -> b(health).malformed() + b(health).unsealed()
                + b(health).repeated());
    }

    @Test
    void whatOnlyLooksSealed() throws Exception {
        flood("b", ThreeGuards.address("b"), "forged", health -> b(health).unsealed());
    }

    private void flood(String from, String own, String kind, ToLongFunction<LeaseHealth> counted) throws Exception {
        var daemon = daemons.get("a");
        assertThat(daemon.call(new HandsRequest.Open(orders))).isEqualTo(new HandsAnswer.Done());
        long pid = daemon.spawn(orders, "web", "/bin/sleep", "1000");
        long before = counted.applyAsLong(latest());
        long droppedBefore = droppedByKernel();
        long sent = Long
                .parseLong(guards.in(from, "/usr/bin/python3", "-c", SENDER, ThreeGuards.address("a"), own, kind,
                        Integer.toString(SECONDS), "50000").strip());
        // A sender can be faster than the guard verifies seals. The guard counts the kernel's drops only for strangers.
        long delivered = own.equals("-") ? sent : sent - (droppedByKernel() - droppedBefore);
        Deadline.until("nearly all of " + delivered + " delivered datagrams are counted", 5_000,
                () -> counted.applyAsLong(latest()) - before > delivered * 9 / 10);
        var health = latest();
        System.out.printf("flood of %s from %s (%s): %d a second, %d of %d delivered counted; %d near misses,"
                + " least left %d ms, longest gap %d ms, %s%n", kind, from, PROFILE.word(), sent / SECONDS,
                counted.applyAsLong(health) - before, delivered, health.nearMisses(), health.leastMarginMillis(),
                health.longestGapMillis(), health.peers());
        assertThat(sent).as("enough to be a flood").isGreaterThan(5_000L * SECONDS);
        assertThat(GuardNode.runs(pid)).isTrue();
        for (var node : ThreeGuards.NODES) {
            assertThat(daemons.get(node).first(ToDaemon.LeaseLost.class, lost -> lost.incarnation() >= incarnation))
                    .as(node).isEmpty();
            assertThat(daemons.get(node).first(ToDaemon.Silent.class, silent -> silent.incarnation() == incarnation))
                    .as(node).isEmpty();
        }
    }

    /// The datagrams that did not fit into a receive buffer of guard a.
    private long droppedByKernel() throws Exception {
        var table = guards.in("a", "cat", "/proc/net/snmp").lines().filter(line -> line.startsWith("Udp:"))
                .map(line -> List.of(line.split(" "))).toList();
        return Long.parseLong(table.getLast().get(table.getFirst().indexOf("RcvbufErrors")));
    }

    private LeaseHealth latest() throws Exception {
        daemons.get("a").await(ToDaemon.Health.class, _ -> true);
        return daemons.get("a").last(ToDaemon.Health.class).orElseThrow().health();
    }

    private static LeaseHealth.Peer b(LeaseHealth health) {
        return health.peers().stream().filter(peer -> peer.name().equals("b")).findFirst().orElseThrow();
    }
}
