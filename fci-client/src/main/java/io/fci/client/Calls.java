package io.fci.client;

import com.google.protobuf.Message;
import io.fci.client.RetryingCall.Plan;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Creates the unary calls of a client, and limits how many are unfinished. Thread-safe.
final class Calls {
    /// A node's limit. It would cut a larger request off without a readable error.
    private static final int MAX_REQUEST_BYTES = 4 << 20;
    private static final int MAX_PENDING_CALLS = 10_000;
    private static final long MAX_PENDING_BYTES = 64 << 20;

    private final Session session;
    private int pendingCalls;
    private long pendingBytes;

    Calls(Session session) {
        this.session = session;
    }

    /// The caller's request id, or a new one.
    static String idOf(String given) {
        return given.isEmpty() ? UUID.randomUUID().toString() : given;
    }

    Session session() {
        return session;
    }

    <T> T block(Action<T> action) {
        return session.runner().block(action);
    }

    <T> CompletableFuture<T> async(Action<T> action) {
        return session.runner().async(action);
    }

    <Q extends Message, A extends Message> Action<A> read(MethodDescriptor<Q, A> method, Q request) {
        return longPoll(method, request, Duration.ZERO);
    }

    /// A read that only some nodes can answer; see [Plan].
    <Q extends Message, A extends Message> Action<A> read(MethodDescriptor<Q, A> method, Q request,
            EndpointCursor cursor, Function<A, Optional<String>> objection) {
        return call(new Plan<>(method, request, Optional.empty(), Duration.ZERO, cursor, objection));
    }

    /// A read that the node may hold back for a while.
    <Q extends Message, A extends Message> Action<A> longPoll(MethodDescriptor<Q, A> method, Q request, Duration held) {
        return call(new Plan<>(method, request, Optional.empty(), Duration.ofNanos(ActionRunner.nanos(held)),
                session.preferred(), any -> Optional.empty()));
    }

    /// @param request contains `requestId` already
    <Q extends Message, A extends Message> Action<A> mutate(MethodDescriptor<Q, A> method, Q request,
            String requestId) {
        return mutate(method, request, requestId, Duration.ZERO);
    }

    /// @param held how long the node may work on it before it proposes anything
    <Q extends Message, A extends Message> Action<A> mutate(MethodDescriptor<Q, A> method, Q request, String requestId,
            Duration held) {
        return call(new Plan<>(method, request, Optional.of(requestId), held, session.preferred(),
                any -> Optional.empty()));
    }

    private <Q extends Message, A extends Message> Action<A> call(Plan<Q, A> plan) {
        return scope -> {
            int size = plan.request().getSerializedSize();
            admit(size);
            return new RetryingCall<>(session, scope, plan).start().whenComplete((response, thrown) -> release(size));
        };
    }

    private synchronized void admit(int size) {
        if (size > MAX_REQUEST_BYTES) {
            throw new LimitException(Failure.limit("the request has " + size + " bytes; the maximum is "
                    + MAX_REQUEST_BYTES + ". Shorten its commands, environments or labels", MAX_REQUEST_BYTES));
        }
        if (pendingCalls == MAX_PENDING_CALLS || pendingBytes + size > MAX_PENDING_BYTES) {
            throw new LimitException(Failure.limit("this client has " + pendingCalls + " unfinished calls of "
                    + pendingBytes + " bytes; the maximum is " + MAX_PENDING_CALLS + " calls or " + MAX_PENDING_BYTES
                    + " bytes. Wait for some to finish",
                    pendingCalls == MAX_PENDING_CALLS ? MAX_PENDING_CALLS : MAX_PENDING_BYTES));
        }
        pendingCalls++;
        pendingBytes += size;
    }

    private synchronized void release(int size) {
        pendingCalls--;
        pendingBytes -= size;
    }
}
