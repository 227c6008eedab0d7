package io.fci.testkit;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// Replaces the responses of successful writes with the status of a broken connection. Thread-safe.
final class ResponseDropper implements ServerInterceptor {
    private int next;
    private boolean all;
    private int dropped;

    synchronized void dropNext() {
        next++;
    }

    synchronized void dropAll() {
        all = true;
    }

    synchronized void dropNone() {
        all = false;
        next = 0;
    }

    synchronized int dropped() {
        return dropped;
    }

    private synchronized boolean shouldDrop() {
        if (!all && next == 0) {
            return false;
        }
        next = Math.max(0, next - 1);
        dropped++;
        return true;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> handler) {
        var dropping = new DroppingCall<>(call);
        return new SimpleForwardingServerCallListener<>(handler.startCall(dropping, headers)) {
            @Override
            public void onMessage(Q request) {
                dropping.write = request instanceof Message message && isWrite(message);
                super.onMessage(request);
            }
        };
    }

    /// Every write has a request ID. A dry run has one too, but changes nothing.
    private static boolean isWrite(Message request) {
        var type = request.getDescriptorForType();
        var dryRun = type.findFieldByName("validate_only");
        return type.findFieldByName("request_id") != null
                && (dryRun == null || Boolean.FALSE.equals(request.getField(dryRun)));
    }

    private final class DroppingCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private volatile boolean write;
        private volatile boolean lost;

        DroppingCall(ServerCall<Q, A> call) {
            super(call);
        }

        @Override
        public void sendMessage(A response) {
            lost = write && shouldDrop();
            if (!lost) {
                super.sendMessage(response);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            super.close(lost ? Status.UNAVAILABLE.withDescription("the test kit dropped the response") : status,
                    trailers);
        }
    }
}
