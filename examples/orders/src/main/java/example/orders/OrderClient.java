package example.orders;

import example.orders.v1.CountRequest;
import example.orders.v1.OrdersGrpc;
import example.orders.v1.PlaceRequest;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Calls the service wherever it runs. The target is the only part that is specific to FCI. Usage: `OrderClient ITEM...`
public final class OrderClient implements AutoCloseable {
    private static final int MAX_ATTEMPTS = 10;
    private static final long RETRY_PAUSE_MILLIS = 50;

    private final ManagedChannel channel = Grpc
            .newChannelBuilder("fci:///orders:9000", InsecureChannelCredentials.create())
            .build();

    public static void main(String[] items) throws InterruptedException {
        try (var client = new OrderClient()) {
            for (var item : items) {
                System.out.println("placed " + item + " under epoch " + client.place(item));
            }
            System.out.println(client.count() + " orders");
        }
    }

    /// Returns the epoch of the instance that answered.
    long place(String item) throws InterruptedException {
        var order = PlaceRequest.newBuilder().setId(UUID.randomUUID().toString()).setItem(item).build();
        return call(orders -> orders.place(order)).getEpoch();
    }

    long count() throws InterruptedException {
        return call(orders -> orders.count(CountRequest.getDefaultInstance())).getOrders();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /// A call that was running on a lost owner fails with `UNAVAILABLE`, and may have taken effect. Both RPCs are
    /// idempotent, so they are repeated; the next attempt waits for the new owner.
    private <T> T call(Function<OrdersGrpc.OrdersBlockingStub, T> rpc) throws InterruptedException {
        var orders = OrdersGrpc.newBlockingStub(channel).withWaitForReady().withDeadlineAfter(30, TimeUnit.SECONDS);
        for (int attempt = 1;; attempt++) {
            try {
                return rpc.apply(orders);
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Status.Code.UNAVAILABLE || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                Thread.sleep(RETRY_PAUSE_MILLIS);
            }
        }
    }
}
