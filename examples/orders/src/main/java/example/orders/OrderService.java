package example.orders;

import example.orders.v1.CountRequest;
import example.orders.v1.CountResponse;
import example.orders.v1.OrdersGrpc;
import example.orders.v1.PlaceRequest;
import example.orders.v1.PlaceResponse;
import io.fci.client.lease.Lease;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.sql.SQLException;
import java.time.Duration;

/// The RPC handlers. An instance that is no longer the owner answers `UNAVAILABLE`, so that clients retry.
final class OrderService extends OrdersGrpc.OrdersImplBase {
    private final Lease lease;
    private final OrderStore store;

    private interface Handler<T> {
        T handle() throws SQLException;
    }

    OrderService(Lease lease, OrderStore store) {
        this.lease = lease;
        this.store = store;
    }

    @Override
    public void place(PlaceRequest request, StreamObserver<PlaceResponse> response) {
        if (request.getId().isEmpty()) {
            response.onError(Status.INVALID_ARGUMENT.withDescription("the order has no ID").asException());
            return;
        }
        asOwner(response, () -> {
            store.place(request.getId(), request.getItem());
            return PlaceResponse.newBuilder().setEpoch(lease.epoch()).build();
        });
    }

    @Override
    public void count(CountRequest request, StreamObserver<CountResponse> response) {
        asOwner(response, () -> CountResponse.newBuilder().setOrders(store.count()).build());
    }

    private <T> void asOwner(StreamObserver<T> response, Handler<T> handler) {
        if (!lease.validFor(Duration.ZERO)) {
            response.onError(Status.UNAVAILABLE.withDescription("this instance has no lease").asException());
            return;
        }
        try {
            response.onNext(handler.handle());
            response.onCompleted();
        } catch (SQLException e) {
            var status = e instanceof OrderStore.FencedException ? Status.UNAVAILABLE : Status.INTERNAL;
            response.onError(status.withDescription(e.getMessage()).asException());
        }
    }
}
