package io.fci.guard.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.guard.protocol.Tunnelled;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class PassageTest {
    private static final String HERE = "2001:db8:77:0:0:5efe:a4d:32";
    private static final String THERE = "2001:db8:77:0:0:5efe:a4d:64";
    private static final String UNIQUE = "2001:db8:77:0:200:5efe:808:808";
    private static final String FAR = "2001:db8:9::1";
    private static final String ROUTER = "10.77.0.1";

    private final Passage isatap = passage(Tunnelled.ISATAP, HERE, Optional.empty());
    private final Passage routed = passage(Tunnelled.ISATAP, HERE, Optional.of(bytes(ROUTER)));
    private final Passage sixToFour = passage(Tunnelled.SIX_TO_FOUR, "2002:a4d:32::1", Optional.empty());

    @Test
    void whatIsSentGoesToTheAddressWithinTheAddress() {
        assertThat(isatap.outward(ipv6(HERE, THERE))).hasValue(bytes("10.77.0.100"));
        assertThat(isatap.outward(ipv6(HERE, UNIQUE))).hasValue(bytes("8.8.8.8"));
        assertThat(sixToFour.outward(ipv6("2002:a4d:32::1", "2002:a4d:64:5::9"))).hasValue(bytes("10.77.0.100"));
    }

    @Test
    void whatIsForNoEndOfATunnelGoesToTheRouterOrNowhere() {
        assertThat(isatap.outward(ipv6(HERE, FAR))).isEmpty();
        assertThat(routed.outward(ipv6(HERE, FAR))).hasValue(bytes(ROUTER));
        assertThat(routed.outward(ipv6(HERE, "2001:db8:77:0:0:5efe:e000:1"))).as("to many").isEmpty();
        assertThat(routed.outward(ipv6(HERE, "2001:db8:77:0:0:5efe:a4d:32"))).as("to itself").isEmpty();
        assertThat(routed.outward(ipv6(HERE, "2001:db8:77:0:0:5efe:7f00:1"))).as("to its own loopback").isEmpty();
    }

    @Test
    void nothingIsSentForOthers() {
        assertThat(isatap.outward(ipv6(THERE, HERE))).isEmpty();
        assertThat(isatap.outward(ByteBuffer.allocate(39).put(0, (byte) 0x60))).as("too short").isEmpty();
        assertThat(isatap.outward(ByteBuffer.allocate(60).put(0, (byte) 0x45))).as("not IPv6").isEmpty();
    }

    @Test
    void whatComesInIsFromWhereItSays() {
        assertThat(isatap.inward(ipv4("10.77.0.100", ipv6(THERE, HERE)))).isTrue();
        assertThat(isatap.inward(ipv4("10.77.0.101", ipv6(THERE, HERE)))).as("another sender").isFalse();
        assertThat(isatap.inward(ipv4("10.77.0.50", ipv6(HERE, HERE)))).as("in its own name").isFalse();
        assertThat(sixToFour.inward(ipv4("10.77.0.100", ipv6("2002:a4d:64::1", "2002:a4d:32::1")))).isTrue();
        assertThat(sixToFour.inward(ipv4("10.77.0.100", ipv6("2002:a4d:65::1", "2002:a4d:32::1")))).isFalse();
    }

    @Test
    void whatComesInIsForThisEnd() {
        assertThat(isatap.inward(ipv4("10.77.0.100", ipv6(THERE, UNIQUE)))).isFalse();
    }

    @Test
    void onlyTheRouterSpeaksForOthers() {
        assertThat(isatap.inward(ipv4(ROUTER, ipv6(FAR, HERE)))).isFalse();
        assertThat(routed.inward(ipv4(ROUTER, ipv6(FAR, HERE)))).isTrue();
        assertThat(routed.inward(ipv4("10.77.0.9", ipv6(FAR, HERE)))).isFalse();
        assertThat(routed.inward(ipv4(ROUTER, ipv6(THERE, HERE)))).as("an end of a tunnel speaks itself").isFalse();
    }

    @Test
    void theInnerPacketIsWhatIsLeft() {
        var packet = ipv4("10.77.0.100", ipv6(THERE, HERE));
        assertThat(isatap.inward(packet)).isTrue();
        assertThat(packet.remaining()).isEqualTo(48);
        assertThat(packet.get(packet.position()) & 0xf0).isEqualTo(0x60);
    }

    @Property
    void whateverComesIsJudged(@ForAll @Size(max = 100) byte[] bytes) {
        for (var passage : new Passage[]{isatap, routed, sixToFour}) {
            passage.outward(ByteBuffer.wrap(bytes));
            passage.inward(ByteBuffer.wrap(bytes));
        }
    }

    private static Passage passage(Tunnelled how, String address, Optional<byte[]> router) {
        return new Passage(how, bytes(address), bytes("10.77.0.50"), router);
    }

    private static byte[] bytes(String address) {
        return InetAddress.ofLiteral(address).getAddress();
    }

    private static ByteBuffer ipv6(String from, String to) {
        var packet = ByteBuffer.allocate(48).put(0, (byte) 0x60);
        return packet.put(8, bytes(from)).put(24, bytes(to));
    }

    /// With options, so that the header is longer than most.
    private static ByteBuffer ipv4(String from, ByteBuffer inner) {
        var packet = ByteBuffer.allocate(24 + inner.remaining()).put(0, (byte) 0x46);
        return packet.put(12, bytes(from)).put(24, inner, 0, inner.remaining());
    }
}
