package io.fci.network.connections;

import static io.fci.network.connections.SampleClients.IPV4;
import static io.fci.network.connections.SampleClients.IPV6;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.fci.transport.guard.Peer;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class ConnectionSetTest {
    private static List<Peer> some(InetAddress address, Random random) {
        return random.ints(random.nextInt(200), 0, 300).mapToObj(number -> SampleClients.peer(address, number))
                .toList();
    }

    @Property
    void itBehavesLikeASetOfPeers(@ForAll boolean ipv4, @ForAll long seed) {
        var address = ipv4 ? IPV4 : IPV6;
        var random = new Random(seed);
        var one = some(address, random);
        var other = some(address, random);
        var set = ConnectionSet.of(address, one);
        var union = new HashSet<>(one);
        union.addAll(other);
        assertThat(set.plus(ConnectionSet.of(address, other)).peers()).containsExactlyInAnyOrderElementsOf(union);
        union.removeAll(new HashSet<>(other));
        assertThat(set.minus(ConnectionSet.of(address, other))).isEqualTo(ConnectionSet.of(address, union));
        assertThat(ConnectionSet.decode(address, ByteBuffer.wrap(set.encode()))).isEqualTo(set);
    }

    /// So many entries include some with equal hashes.
    @Test
    void largeSetsLoseNoEntry() {
        var all = SampleClients.range(IPV6, 0, 300_000);
        assertThat(all.size()).isEqualTo(300_000);
        assertThat(all.minus(SampleClients.range(IPV6, 10, 300_000))).isEqualTo(SampleClients.range(IPV6, 0, 10));
    }

    @Test
    void anEntryIsBothPortsAndTheRemoteAddress() {
        var set = ConnectionSet.of(IPV4, List.of(new Peer(5_432, InetAddress.ofLiteral("10.77.0.100"), 40_000)));
        assertThat(HexFormat.of().formatHex(set.encode())).isEqualTo("1538" + "9c40" + "0a4d0064");
    }

    @Test
    void invalidEntriesAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> ConnectionSet.decode(IPV4, ByteBuffer.allocate(9)));
        for (var peer : List.of(new Peer(80, IPV6, 1), new Peer(0, IPV4, 1), new Peer(80, IPV4, 65_536))) {
            assertThatIllegalArgumentException().isThrownBy(() -> ConnectionSet.of(IPV4, List.of(peer)));
        }
    }
}
