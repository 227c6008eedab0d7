package io.fci.client;

import io.fci.v1.SetLockRequest;
import io.fci.v1.SetMaintenanceRequest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The calls of [Holds] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncHolds {
    private final Calls calls;
    private final Holds holds;

    AsyncHolds(Calls calls, Holds holds) {
        this.calls = calls;
        this.holds = holds;
    }

    /// Asynchronous form of [Holds#maintenance(String, Consumer)].
    ///
    /// @param name "nodes/n1", "groups/orders" or "groups/orders/resources/app"
    /// @param settings sets on or off, the reason and the duration
    /// @return a future that completes when the change is committed
    public CompletableFuture<Void> maintenance(String name, Consumer<SetMaintenanceRequest.Builder> settings) {
        return calls.async(holds.maintenanceAction(name, settings));
    }

    /// Asynchronous form of [Holds#lock(String, Consumer)].
    ///
    /// @param name "groups/orders/resources/app"
    /// @param settings sets on or off, the reason and the duration
    /// @return a future that completes when the change is committed
    public CompletableFuture<Void> lock(String name, Consumer<SetLockRequest.Builder> settings) {
        return calls.async(holds.lockAction(name, settings));
    }
}
