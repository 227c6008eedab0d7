package io.fci.resource.systemd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a real systemd says is seen by `UnitsIT`.
class UnitStatesTest {
    @TempDir
    Path home;

    @Test
    void withoutABusNothingIsKnown() {
        try (var units = new UnitStates(home.resolve("bus"), Duration.ofSeconds(20))) {
            assertThat(units.runs("web.service")).isEmpty();
        }
    }

    @Test
    void aBusThatSaysNothingIsNotWaitedFor() throws IOException {
        var socket = home.resolve("bus");
        try (var _ = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(socket));
                var units = new UnitStates(socket, Duration.ofMillis(200))) {
            assertThat(units.runs("web.service")).isEmpty();
            assertThat(units.runs("other.service")).isEmpty();
            assertThatThrownBy(() -> units.state("web.service", Duration.ofMillis(50)))
                    .as("a requirement gets its own timeout").hasMessage("no answer within 50 ms");
        }
    }
}
