package io.fci.guard.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TcpSegmentsTest {
    @Test
    void aTickleIsAnEmptyAcknowledgementWithTheGivenSequenceNumber() {
        var packet = TcpSegments.tickle(InetAddress.ofLiteral("10.77.0.50"), 5432, InetAddress.ofLiteral("10.77.0.100"),
                40_000, 0x10002);
        assertThat(HexFormat.of().formatHex(packet)).isEqualTo(
                "45000028000000004006" + "0000" + "0a4d0032" + "0a4d0064" // IPv4, 40 bytes, TCP
                        + "15389c40" + "00010002" + "00000000" + "5010" + "0000" + "e929" + "0000");
    }

    /// A right checksum makes the sum over everything, itself included, zero.
    @ParameterizedTest
    @CsvSource({"10.77.0.50, 10.77.0.100, 20", "fd77::50, fd77::100, 40", "255.255.255.254, 255.255.255.255, 20"})
    void checksumsAreThoseOfTheirFamily(String from, String to, int header) {
        var packet = TcpSegments.tickle(InetAddress.ofLiteral(from), 65_535, InetAddress.ofLiteral(to), 65_535, -1);
        var source = InetAddress.ofLiteral(from).getAddress();
        var target = InetAddress.ofLiteral(to).getAddress();
        byte[] lengthAndProtocol = {0, 6, 0, 20};
        assertThat(packet).hasSize(header + 20);
        assertThat(TcpSegments.checksum(source, target, lengthAndProtocol, Arrays.copyOfRange(packet, header,
                header + 20))).isZero();
    }
}
