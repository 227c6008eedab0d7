package io.fci.client;

import io.fci.v1.Operation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The calls of [Operations] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncOperations {
    private final Calls calls;
    private final Operations operations;

    AsyncOperations(Calls calls, Operations operations) {
        this.calls = calls;
        this.operations = operations;
    }

    /// Asynchronous form of [Operations#get(String)].
    ///
    /// @param name its name
    /// @return a future of the operation
    public CompletableFuture<Operation> get(String name) {
        return calls.async(operations.getAction(name));
    }

    /// Asynchronous form of [Operations#list()].
    ///
    /// @return a future of the operations, newest first
    public CompletableFuture<List<Operation>> list() {
        return list("");
    }

    /// Asynchronous form of [Operations#list(String)].
    ///
    /// @param target "groups/orders" or "nodes/n1"; empty for all
    /// @return a future of the operations, newest first
    public CompletableFuture<List<Operation>> list(String target) {
        return calls.async(operations.listAction(target));
    }

    /// Asynchronous form of [Operations#poll(String, Duration)].
    ///
    /// @param name its name
    /// @param atMost the timeout, up to a minute
    /// @return a future of the operation as it ended, or as it is at the timeout
    public CompletableFuture<Operation> poll(String name, Duration atMost) {
        return calls.async(operations.pollAction(name, atMost));
    }

    /// Asynchronous form of [Operations#handle(String)].
    ///
    /// @param name its name
    /// @return a future of its handle
    public CompletableFuture<OperationHandle> handle(String name) {
        return calls.async(operations.handleAction(name));
    }
}
