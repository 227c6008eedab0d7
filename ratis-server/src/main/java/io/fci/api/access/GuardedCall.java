package io.fci.api.access;

import com.google.protobuf.Message;
import io.fci.api.call.Caller;
import io.fci.api.call.Statuses;
import io.fci.core.state.Access.Role;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Objects;
import java.util.function.Supplier;

/// A call after its admission: ends when the caller loses its role, and redacts what is sent. Synchronised,
/// because another thread than the handler's may close it.
final class GuardedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
    private final Caller admitted;
    private final Supplier<Caller> admission;
    private boolean closed;
    private volatile boolean denied;

    /// @param admission decides again by the present state; throws the refusal
    GuardedCall(ServerCall<Q, A> call, Caller admitted, Supplier<Caller> admission) {
        super(call);
        this.admitted = admitted;
        this.admission = admission;
    }

    /// Closes the call if the caller's access has ended or shrunk.
    ///
    /// @return whether the call is still open
    synchronized boolean recheck() {
        if (closed) {
            return false;
        }
        try {
            admission.get().require(admitted.role(), "this call began with a higher role, and continuing it");
            return true;
        } catch (StatusRuntimeException refusal) {
            denied = true;
            Statuses.close(this, refusal);
            return false;
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!closed) {
            super.sendHeaders(headers);
        }
    }

    /// A committed change is always answered, also one by which callers revoke themselves: a refusal would claim that
    /// nothing was done.
    @Override
    @SuppressWarnings("unchecked")
    public synchronized void sendMessage(A message) {
        var method = getMethodDescriptor();
        boolean change = method.getType() == MethodType.UNARY && !method.isSafe();
        if (change ? !closed : recheck()) {
            super.sendMessage(admitted.kind() == Caller.Kind.NODE
                    ? message
                    : (A) Redaction.forRole(admitted.role(), (Message) message));
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            if (admitted.kind() != Caller.Kind.NODE && admitted.role() != Role.ADMIN && QuotedText.isIn(status)) {
                var masked = QuotedText.masked(status, trailers);
                super.close(masked.getStatus(), Objects.requireNonNullElseGet(masked.getTrailers(), Metadata::new));
            } else {
                super.close(status, trailers);
            }
        }
    }

    @Override
    public boolean isCancelled() {
        return denied || super.isCancelled();
    }

    Listener<Q> guard(Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q message) {
                if (recheck()) {
                    super.onMessage(message);
                }
            }

            /// The handler starts here, and a client can delay this moment for as long as it likes.
            @Override
            public void onHalfClose() {
                if (recheck()) {
                    super.onHalfClose();
                }
            }

            /// A handler releases a stream that it did not close itself only when it is cancelled.
            @Override
            public void onComplete() {
                if (denied) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }
}
