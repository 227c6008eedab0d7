package io.fci.network.connections;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.proto.journal.ReachabilityGrpc;
import io.fci.proto.journal.ReachabilityProto.ProbeNetworkRequest;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReachabilityServiceTest {
    private final CountDownLatch probing = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    /// A network whose probes wait for their turn forever.
    private final class Backlogged implements NetworkSegment {
        @Override
        public ReachabilityTargets known() {
            return new ReachabilityTargets(List.of(), List.of(InetAddress.ofLiteral("10.78.0.11")), List.of());
        }

        @Override
        public boolean anyAnswers(List<InetAddress> machines) throws InterruptedException {
            probing.countDown();
            try {
                return new CountDownLatch(1).await(1, TimeUnit.HOURS);
            } finally {
                ended.countDown();
            }
        }

        @Override
        public boolean anyAnswersLate(List<InetAddress> machines) throws InterruptedException {
            return anyAnswers(machines);
        }
    }

    @Test
    void probesEndWhenTheCallerGivesUp() throws IOException, InterruptedException {
        var server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .executor(Thread::startVirtualThread)
                .addService(new ReachabilityService("cluster", _ -> new Backlogged())).build().start();
        var channel = NettyChannelBuilder.forAddress("127.0.0.1", server.getPort()).usePlaintext().build();
        try {
            var call = ReachabilityGrpc.newFutureStub(channel).probeNetwork(
                    ProbeNetworkRequest.newBuilder().setClusterId("cluster").setNetwork("10.78.0.0/24").build());
            assertThat(probing.await(scaled(60), TimeUnit.SECONDS)).isTrue();
            call.cancel(true);
            assertThat(ended.await(scaled(60), TimeUnit.SECONDS)).isTrue();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
