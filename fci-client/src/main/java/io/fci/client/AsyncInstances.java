package io.fci.client;

import java.util.concurrent.CompletableFuture;

/// The calls of [Instances] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncInstances {
    private final Calls calls;
    private final Instances instances;

    AsyncInstances(Calls calls, Instances instances) {
        this.calls = calls;
        this.instances = instances;
    }

    /// Asynchronous form of [Instances#checkOwnership(String, long)].
    ///
    /// @param group the group's name
    /// @param epoch the value of `FCI_EPOCH`
    /// @return a future of the remaining validity
    public CompletableFuture<Ownership> checkOwnership(String group, long epoch) {
        return calls.async(instances.checkOwnershipAction(group, epoch));
    }
}
