package io.fci.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.fci.time.ManualClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadPacerTest {
    private static final InetAddress HOST = InetAddress.ofLiteral("192.0.2.1");
    private static final Duration BURST = Duration.ofSeconds(2);

    private final HostBudgets budgets = new HostBudgets(new ManualClock());
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @AfterEach
    void release() {
        channel.finishAndReleaseAll();
    }

    private static ByteBuf bytes(int count) {
        return Unpooled.wrappedBuffer(new byte[count]);
    }

    @ParameterizedTest
    @CsvSource({"false, 1, 2", "false, 2047, 2", "false, 16384, 32", "true, 2048, 8", "true, 16384, 32"})
    void aReadIsChargedByItsSize(boolean tls, int size, int millis) {
        channel.pipeline().addLast(new ReadPacer(budgets, HOST, tls));
        channel.writeInbound(bytes(size));
        assertThat(budgets.charge(HOST, BURST)).hasValue(Duration.ofMillis(millis).toNanos());
    }

    @Test
    void tenOfTheLargestRequestsAreNotDelayed() {
        channel.pipeline().addLast(new ReadPacer(budgets, HOST, true));
        for (int i = 0; i < 10; i++) {
            channel.writeInbound(bytes(HttpLimits.MAX_LINE_BYTES), bytes(HttpLimits.MAX_HEADER_BYTES),
                    bytes(HttpLimits.MAX_BODY_BYTES));
        }
        assertThat(channel.inboundMessages()).hasSize(30);
    }

    @Test
    void aClientThatKeepsSendingWhileItsRepliesPileUpIsDropped() {
        channel.pipeline().addLast(new ReadPacer(budgets, HOST, true));
        var _ = channel.write(bytes(33 << 10));
        channel.pipeline().fireChannelRead(bytes(1));
        assertThat(channel.isOpen()).as("with one slice of a response waiting").isTrue();

        var _ = channel.write(bytes(33 << 10));
        var refused = bytes(1);
        channel.pipeline().fireChannelRead(refused);
        assertThat(channel.isOpen()).isFalse();
        assertThat(channel.inboundMessages()).hasSize(1);
        assertThat(refused.refCnt()).isZero();
    }
}
