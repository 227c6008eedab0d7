package example.orders;

import io.fci.client.lease.Lease;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;

/// The process that FCI runs on the owner. Usage: `OrderServer JDBC_URL`
public final class OrderServer {
    static final int PORT = 9000;

    private final OrderStore store;
    private final Server server;

    private OrderServer(OrderStore store, Server server) {
        this.store = store;
        this.server = server;
    }

    public static void main(String[] arguments) throws IOException, SQLException, InterruptedException {
        if (arguments.length != 1) {
            System.err.println("usage: OrderServer JDBC_URL");
            System.exit(2);
        }
        var lease = Lease.fromEnvironment();
        // Not onLost, which also runs when FCI only suspends this process during a pause.
        lease.onEnded(() -> Runtime.getRuntime().halt(1));
        // Only the virtual IP, so that two clusters on one machine can both run this service.
        var host = System.getenv().getOrDefault("FCI_ADDRESSES", "").split(" ", 2)[0];
        var server = start(new InetSocketAddress(host.isEmpty() ? "0.0.0.0" : host, PORT), lease, arguments[0]);
        System.out.println("serving under epoch " + lease.epoch());
        // A planned move sends SIGTERM. Calls that are running may then finish.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            try {
                server.stop();
            } catch (SQLException | InterruptedException e) {
                throw new IllegalStateException("the server did not stop cleanly", e);
            }
        }));
        server.server.awaitTermination();
    }

    static OrderServer start(InetSocketAddress address, Lease lease, String jdbcUrl) throws IOException, SQLException {
        var store = OrderStore.open(jdbcUrl, lease.epoch());
        try {
            var service = new OrderService(lease, store);
            return new OrderServer(store, NettyServerBuilder.forAddress(address).addService(service).build().start());
        } catch (IOException e) {
            store.close();
            throw e;
        }
    }

    void stop() throws SQLException, InterruptedException {
        try (store) {
            if (!server.shutdown().awaitTermination(1, TimeUnit.SECONDS)) {
                server.shutdownNow();
            }
        }
    }
}
