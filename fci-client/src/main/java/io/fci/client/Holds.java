package io.fci.client;

import io.fci.v1.HoldServiceGrpc;
import io.fci.v1.SetLockRequest;
import io.fci.v1.SetMaintenanceRequest;
import java.util.function.Consumer;

/// Calls for maintenance mode and locks. Each returns when its change is committed.
public final class Holds {
    private final Calls calls;

    Holds(Calls calls) {
        this.calls = calls;
    }

    /// Starts or ends maintenance mode.
    ///
    /// @param name "nodes/n1", "groups/orders" or "groups/orders/resources/app"
    /// @param settings sets on or off, the reason and the duration
    public void maintenance(String name, Consumer<SetMaintenanceRequest.Builder> settings) {
        calls.block(maintenanceAction(name, settings));
    }

    /// Locks or unlocks a resource.
    ///
    /// @param name "groups/orders/resources/app"
    /// @param settings sets on or off, the reason and the duration
    public void lock(String name, Consumer<SetLockRequest.Builder> settings) {
        calls.block(lockAction(name, settings));
    }

    Action<Void> maintenanceAction(String name, Consumer<SetMaintenanceRequest.Builder> settings) {
        var request = SetMaintenanceRequest.newBuilder().setName(name);
        settings.accept(request);
        var id = Calls.idOf(request.getRequestId());
        return calls.mutate(HoldServiceGrpc.getSetMaintenanceMethod(), request.setRequestId(id).build(), id)
                .discardResult();
    }

    Action<Void> lockAction(String name, Consumer<SetLockRequest.Builder> settings) {
        var request = SetLockRequest.newBuilder().setName(name);
        settings.accept(request);
        var id = Calls.idOf(request.getRequestId());
        return calls.mutate(HoldServiceGrpc.getSetLockMethod(), request.setRequestId(id).build(), id)
                .discardResult();
    }
}
