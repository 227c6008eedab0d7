package app;

import io.fci.client.FailoverInstance;
import io.fci.testkit.InstanceContext;
import io.fci.testkit.TestCluster;
import io.fci.v1.GetNodeRequest;
import io.fci.v1.GetNodeResponse;
import io.fci.v1.Node;
import io.fci.v1.NodeServiceGrpc;
import io.fci.v1.WatchRequest;
import io.fci.v1.WatchResponse;
import io.fci.v1.WatchServiceGrpc;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;

/**
 * Runs a cluster with the instance "orders", prints its endpoints and the instance's port, and exits when its input ends.
 * The instance has no virtual IP: the kit redirects one only within its own JVM, so other processes would really connect
 * to it. Clients reach the instance at its owner's host instead, which is the same loopback address after every move.
 */
public final class KitServer {
    public static void main(String[] args) throws IOException {
        InetSocketAddress address;
        try (var socket = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            address = (InetSocketAddress) socket.getLocalSocketAddress();
        }
        try (var cluster = TestCluster.builder().timeout(Duration.ofMinutes(1)).start()) {
            cluster.register("orders", context -> serve(context, address));
            cluster.client().groups()
                    .create(FailoverInstance.named("orders").process("/bin/true").toGroup());
            cluster.awaitOnline("orders");
            System.out.println(String.join(",", cluster.endpoints()) + " " + address.getPort());
            System.in.readAllBytes();
        }
    }

    /** Borrows two of FCI's service definitions, so that the projects need no generated code of their own. */
    private static AutoCloseable serve(InstanceContext context, InetSocketAddress address) throws IOException {
        var server = NettyServerBuilder.forAddress(address).addService(new NodeServiceGrpc.NodeServiceImplBase() {
            @Override
            public void getNode(GetNodeRequest request, StreamObserver<GetNodeResponse> responses) {
                responses.onNext(GetNodeResponse.newBuilder().setNode(Node.newBuilder().setName("nodes/" + context.node())).build());
                responses.onCompleted();
            }
        }).addService(new WatchServiceGrpc.WatchServiceImplBase() {
            @Override
            public void watch(WatchRequest request, StreamObserver<WatchResponse> responses) {
                responses.onNext(WatchResponse.getDefaultInstance());
            }
        }).build().start();
        // A graceful shutdown leaves streams open, so only the client's channel can end them.
        return server::shutdown;
    }
}
