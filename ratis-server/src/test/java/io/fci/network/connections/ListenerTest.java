package io.fci.network.connections;

import static io.fci.testing.TestTimeouts.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import io.fci.core.state.NodeName;
import io.fci.proto.journal.ClientsGrpc;
import io.fci.proto.journal.ClientsProto.TellReply;
import io.fci.proto.journal.ClientsProto.TellRequest;
import io.fci.transport.guard.Peer;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListenerTest {
    private static final ClientConnection CLIENT = new ClientConnection(InetAddress.ofLiteral("10.77.0.50"),
            new Peer(8_080, InetAddress.ofLiteral("10.77.0.200"), 40_000));

    private final BlockingQueue<TellRequest> heard = new LinkedBlockingQueue<>();
    private volatile boolean busy = true;
    private Server node;
    private Listener listener;

    @BeforeEach
    void start() throws Exception {
        node = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new ClientsGrpc.ClientsImplBase() {
                    @Override
                    public void tell(TellRequest request, StreamObserver<TellReply> caller) {
                        if (busy) {
                            caller.onError(Status.DEADLINE_EXCEEDED.asRuntimeException());
                            return;
                        }
                        heard.add(request);
                        caller.onNext(TellReply.getDefaultInstance());
                        caller.onCompleted();
                    }
                }).build().start();
        listener = new Listener(new NodeName("n2"), "127.0.0.1:" + node.getPort(), Optional::empty, "cluster",
                new NodeName("n1"), 30_000);
    }

    @AfterEach
    void stop() {
        listener.close();
        node.shutdownNow();
    }

    @Test
    void aNewOrRestartedDaemonNeedsTheReportAgain() throws Exception {
        busy = false;
        assertThat(listener.disconnected()).isTrue();
        await(() -> {
            listener.tell(List.of(CLIENT));
            return !heard.isEmpty();
        });
        assertThat(listener.disconnected()).isFalse();
        node.shutdown().awaitTermination();
        await(listener::disconnected);
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + scaled(30_000_000_000L);
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).isLessThan(end);
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void whatDidNotArriveIsKnownUntilItIsSaidAgain() throws Exception {
        assertThat(listener.missed()).isFalse();
        listener.tell(List.of(CLIENT));
        await(listener::missed);

        busy = false;
        listener.tell(List.of(CLIENT));
        assertThat(heard.poll(scaled(30), TimeUnit.SECONDS).getConnectionsList()).singleElement()
                .satisfies(connection -> assertThat(connection.getRemotePort()).isEqualTo(40_000));
        assertThat(listener.missed()).isFalse();
    }
}
