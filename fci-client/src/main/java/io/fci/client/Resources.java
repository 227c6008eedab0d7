package io.fci.client;

import io.fci.v1.BringResourceOnlineRequest;
import io.fci.v1.DescribeOcfAgentRequest;
import io.fci.v1.DescribeOcfAgentResponse;
import io.fci.v1.FailResourceRequest;
import io.fci.v1.ListResourceTypesRequest;
import io.fci.v1.ListResourceTypesResponse;
import io.fci.v1.ResourceServiceGrpc;
import io.fci.v1.RestartResourceRequest;
import io.fci.v1.TakeResourceOfflineRequest;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// Calls for single resources, named like "groups/orders/resources/app", and for resource types.
public final class Resources {
    /// How long a node may take to ask the others.
    private static final Duration OTHERS = Duration.ofSeconds(3);

    /// How long a node may take to have an agent describe itself.
    private static final Duration DESCRIPTION = Duration.ofSeconds(20);

    private final Calls calls;
    private final Operations operations;

    Resources(Calls calls, Operations operations) {
        this.calls = calls;
        this.operations = operations;
    }

    /// Restarts a resource.
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return the operation, if anything has to start, stop or move
    public Optional<OperationHandle> restart(String name, String requestId, boolean validateOnly) {
        return restart(name, request -> request.setRequestId(requestId).setValidateOnly(validateOnly));
    }

    /// Restarts a resource.
    ///
    /// @param name its name
    /// @param settings sets further fields of the request, such as `in_place`
    /// @return the operation, if anything has to start, stop or move
    public Optional<OperationHandle> restart(String name, Consumer<RestartResourceRequest.Builder> settings) {
        return calls.block(restartAction(name, settings));
    }

    /// Treats a resource as if its health check had failed.
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return the operation, if anything has to start, stop or move
    public Optional<OperationHandle> fail(String name, String requestId, boolean validateOnly) {
        return calls.block(failAction(name, requestId, validateOnly));
    }

    /// Stops a resource until it or its group is brought online.
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return the operation, if anything has to start, stop or move
    public Optional<OperationHandle> takeOffline(String name, String requestId, boolean validateOnly) {
        return calls.block(takeOfflineAction(name, requestId, validateOnly));
    }

    /// Starts a resource that was taken offline.
    ///
    /// @param name its name
    /// @param requestId empty for a new one
    /// @param validateOnly true for a dry run
    /// @return the operation, if anything has to start, stop or move
    public Optional<OperationHandle> bringOnline(String name, String requestId, boolean validateOnly) {
        return calls.block(bringOnlineAction(name, requestId, validateOnly));
    }

    /// Lists the resource types.
    ///
    /// @return the types, and which nodes have which OCF agents
    public ListResourceTypesResponse types() {
        return calls.block(typesAction());
    }

    /// Describes an OCF agent.
    ///
    /// @param agent its provider and type, such as "heartbeat:pgsql"
    /// @return the agent's metadata
    public DescribeOcfAgentResponse describeOcfAgent(String agent) {
        return calls.block(describeOcfAgentAction(agent));
    }

    Action<Optional<OperationHandle>> restartAction(String name, Consumer<RestartResourceRequest.Builder> settings) {
        var request = RestartResourceRequest.newBuilder().setName(name);
        settings.accept(request);
        var id = Calls.idOf(request.getRequestId());
        return calls.mutate(ResourceServiceGrpc.getRestartResourceMethod(), request.setRequestId(id).build(), id)
                .map(answer -> operations.handleIf(answer.hasOperation(), answer.getOperation(), answer.getHeader()));
    }

    Action<Optional<OperationHandle>> failAction(String name, String requestId, boolean validateOnly) {
        var id = Calls.idOf(requestId);
        return calls.mutate(ResourceServiceGrpc.getFailResourceMethod(), FailResourceRequest.newBuilder()
                .setName(name).setRequestId(id).setValidateOnly(validateOnly).build(), id)
                .map(answer -> operations.handleIf(answer.hasOperation(), answer.getOperation(), answer.getHeader()));
    }

    Action<Optional<OperationHandle>> takeOfflineAction(String name, String requestId, boolean validateOnly) {
        var id = Calls.idOf(requestId);
        return calls.mutate(ResourceServiceGrpc.getTakeResourceOfflineMethod(), TakeResourceOfflineRequest.newBuilder()
                .setName(name).setRequestId(id).setValidateOnly(validateOnly).build(), id)
                .map(answer -> operations.handleIf(answer.hasOperation(), answer.getOperation(), answer.getHeader()));
    }

    Action<Optional<OperationHandle>> bringOnlineAction(String name, String requestId, boolean validateOnly) {
        var id = Calls.idOf(requestId);
        return calls.mutate(ResourceServiceGrpc.getBringResourceOnlineMethod(), BringResourceOnlineRequest.newBuilder()
                .setName(name).setRequestId(id).setValidateOnly(validateOnly).build(), id)
                .map(answer -> operations.handleIf(answer.hasOperation(), answer.getOperation(), answer.getHeader()));
    }

    Action<ListResourceTypesResponse> typesAction() {
        return calls.longPoll(ResourceServiceGrpc.getListResourceTypesMethod(),
                ListResourceTypesRequest.getDefaultInstance(), OTHERS);
    }

    Action<DescribeOcfAgentResponse> describeOcfAgentAction(String agent) {
        return calls.longPoll(ResourceServiceGrpc.getDescribeOcfAgentMethod(),
                DescribeOcfAgentRequest.newBuilder().setAgent(agent).build(), DESCRIPTION);
    }
}
