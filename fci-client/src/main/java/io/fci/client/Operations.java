package io.fci.client;

import io.fci.v1.GetOperationRequest;
import io.fci.v1.GetOperationResponse;
import io.fci.v1.ListOperationsRequest;
import io.fci.v1.ListOperationsResponse;
import io.fci.v1.Operation;
import io.fci.v1.OperationServiceGrpc;
import io.fci.v1.PageRequest;
import io.fci.v1.ResponseHeader;
import io.fci.v1.WaitOperationRequest;
import io.fci.v1.WaitOperationResponse;
import io.fci.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Calls for changes that take time. Names may be short ("412") or long ("operations/412").
public final class Operations {
    /// More than a cluster remembers.
    private static final int PAGE = 1_000;

    private final Calls calls;
    private final Function<WatchRequest, Watch> watches;

    Operations(Calls calls, Function<WatchRequest, Watch> watches) {
        this.calls = calls;
        this.watches = watches;
    }

    /// Reads an operation.
    ///
    /// @param name its name
    /// @return the operation
    /// @throws NotFoundException if the cluster does not remember it
    public Operation get(String name) {
        return calls.block(getAction(name));
    }

    /// Lists the running and the remembered operations.
    ///
    /// @return the operations, newest first
    public List<Operation> list() {
        return list("");
    }

    /// Lists the operations on one group or node.
    ///
    /// @param target "groups/orders" or "nodes/n1"; empty for all
    /// @return the operations, newest first
    public List<Operation> list(String target) {
        return calls.block(listAction(target));
    }

    /// Waits for an operation with one long poll.
    ///
    /// @param name its name
    /// @param atMost the timeout, up to a minute
    /// @return the operation as it ended, or as it is at the timeout
    public Operation poll(String name, Duration atMost) {
        return calls.block(pollAction(name, atMost));
    }

    /// Reads an operation in order to wait for it.
    ///
    /// @param name its name
    /// @return its handle
    public OperationHandle handle(String name) {
        return calls.block(handleAction(name));
    }

    Action<Operation> getAction(String name) {
        return read(name).map(GetOperationResponse::getOperation);
    }

    Action<List<Operation>> listAction(String target) {
        return calls.read(OperationServiceGrpc.getListOperationsMethod(), ListOperationsRequest.newBuilder()
                .setTarget(target).setPage(PageRequest.newBuilder().setPageSize(PAGE)).build())
                .map(ListOperationsResponse::getOperationsList);
    }

    Action<Operation> pollAction(String name, Duration atMost) {
        var request = WaitOperationRequest.newBuilder()
                .setName(name)
                .setTimeout(com.google.protobuf.Duration.newBuilder()
                        .setSeconds(atMost.getSeconds())
                        .setNanos(atMost.getNano()))
                .build();
        return calls.longPoll(OperationServiceGrpc.getWaitOperationMethod(), request, atMost)
                .map(WaitOperationResponse::getOperation);
    }

    Action<OperationHandle> handleAction(String name) {
        return read(name).map(answer -> handle(answer.getOperation(), answer.getHeader()));
    }

    /// @param header of the response that contained the operation
    OperationHandle handle(Operation begun, ResponseHeader header) {
        return new OperationHandle(begun, header.getRevision(), watches);
    }

    Optional<OperationHandle> handleIf(boolean present, Operation begun, ResponseHeader header) {
        return present ? Optional.of(handle(begun, header)) : Optional.empty();
    }

    private Action<GetOperationResponse> read(String name) {
        return calls.read(OperationServiceGrpc.getGetOperationMethod(),
                GetOperationRequest.newBuilder().setName(name).build());
    }
}
