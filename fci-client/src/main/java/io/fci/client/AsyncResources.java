package io.fci.client;

import io.fci.v1.DescribeOcfAgentResponse;
import io.fci.v1.ListResourceTypesResponse;
import io.fci.v1.RestartResourceRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// The calls of [Resources] with futures. See [AsyncClient] for threads and cancellation.
public final class AsyncResources {
    private final Calls calls;
    private final Resources resources;

    AsyncResources(Calls calls, Resources resources) {
        this.calls = calls;
        this.resources = resources;
    }

    /// Asynchronous form of [Resources#restart(String, String, boolean)].
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return a future of the operation, if anything has to start, stop or move
    public CompletableFuture<Optional<OperationHandle>> restart(String name, String requestId, boolean validateOnly) {
        return restart(name, request -> request.setRequestId(requestId).setValidateOnly(validateOnly));
    }

    /// Asynchronous form of [Resources#restart(String, Consumer)].
    ///
    /// @param name its name
    /// @param settings sets further fields of the request, such as `in_place`
    /// @return a future of the operation, if anything has to start, stop or move
    public CompletableFuture<Optional<OperationHandle>> restart(String name,
            Consumer<RestartResourceRequest.Builder> settings) {
        return calls.async(resources.restartAction(name, settings));
    }

    /// Asynchronous form of [Resources#fail(String, String, boolean)].
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return a future of the operation, if anything has to start, stop or move
    public CompletableFuture<Optional<OperationHandle>> fail(String name, String requestId, boolean validateOnly) {
        return calls.async(resources.failAction(name, requestId, validateOnly));
    }

    /// Asynchronous form of [Resources#takeOffline(String, String, boolean)].
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return a future of the operation, if anything has to start, stop or move
    public CompletableFuture<Optional<OperationHandle>> takeOffline(String name, String requestId,
            boolean validateOnly) {
        return calls.async(resources.takeOfflineAction(name, requestId, validateOnly));
    }

    /// Asynchronous form of [Resources#bringOnline(String, String, boolean)].
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return a future of the operation, if anything has to start, stop or move
    public CompletableFuture<Optional<OperationHandle>> bringOnline(String name, String requestId,
            boolean validateOnly) {
        return calls.async(resources.bringOnlineAction(name, requestId, validateOnly));
    }

    /// Asynchronous form of [Resources#types()].
    ///
    /// @return a future of the types, and which nodes have which OCF agents
    public CompletableFuture<ListResourceTypesResponse> types() {
        return calls.async(resources.typesAction());
    }

    /// Asynchronous form of [Resources#describeOcfAgent(String)].
    ///
    /// @param agent its provider and type, such as "heartbeat:pgsql"
    /// @return a future of the agent's metadata
    public CompletableFuture<DescribeOcfAgentResponse> describeOcfAgent(String agent) {
        return calls.async(resources.describeOcfAgentAction(agent));
    }
}
