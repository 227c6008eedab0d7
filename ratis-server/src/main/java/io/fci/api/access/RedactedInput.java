package io.fci.api.access;

import com.google.protobuf.Message;
import io.fci.api.call.Statuses;
import io.fci.v1.ErrorReason;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Refuses a request that would store a redacted value, as when an administrator applies a file that a viewer exported.
public final class RedactedInput implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        var handler = next.startCall(call, headers);
        if (call.getMethodDescriptor().getType() != MethodType.UNARY) {
            return handler;
        }
        return new SimpleForwardingServerCallListener<>(handler) {
            private boolean redacted;

            @Override
            public void onMessage(Q message) {
                redacted |= message instanceof Message request && Redaction.isIn(request);
                super.onMessage(message);
            }

            @Override
            public void onHalfClose() {
                if (redacted) {
                    Statuses.close(call, Statuses.of(ErrorReason.ERROR_REASON_INVALID_FIELD, "the request contains '"
                            + Redaction.MARK + "' in place of a value, because it was read without role ADMIN; read"
                            + " it again with that role, or write the real value"));
                } else {
                    super.onHalfClose();
                }
            }
        };
    }
}
