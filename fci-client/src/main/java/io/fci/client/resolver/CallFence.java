package io.fci.client.resolver;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;

/// Lets the load balancer fail a running call, which gRPC's own API does not: it closes subchannels only gracefully.
///
/// Each call gets a context of its own. Unlike `ClientCall.cancel`, cancelling a context is safe on any thread and
/// determines the call's status.
final class CallFence implements ClientInterceptor {
    static final CallFence INSTANCE = new CallFence();
    static final CallOptions.Key<Handle> HANDLE = CallOptions.Key.create("fci-call");

    /// The load balancer's access to one call.
    static final class Handle {
        private final Context.CancellableContext context;
        private volatile String waitingFor;
        private volatile String unanswered;

        private Handle(Context.CancellableContext context) {
            this.context = context;
        }

        void fail(Status status) {
            context.cancel(status.asRuntimeException());
        }

        void whenClosed(Runnable action) {
            context.addListener(cancelled -> action.run(), Runnable::run);
        }

        /// @param reason to report if the deadline passes; null once the call has a connection
        void waitingFor(String reason) {
            waitingFor = reason;
        }

        /// @param description to report if the call is unavailable; null while an attempt is running
        void unanswered(String description) {
            unanswered = description;
        }

        private Status explain(Status status) {
            var note = unanswered;
            if (note != null && status.getCode() == Status.Code.UNAVAILABLE) {
                return status.augmentDescription(note);
            }
            var reason = waitingFor;
            return reason != null && status.getCode() == Status.Code.DEADLINE_EXCEEDED
                    ? status.augmentDescription(reason)
                    : status;
        }
    }

    private CallFence() {}

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        var caller = Context.current();
        var handle = new Handle(caller.withCancellation());
        var previous = handle.context.attach();
        try {
            return new SimpleForwardingClientCall<>(next.newCall(method, options.withOption(HANDLE, handle))) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    super.start(new CallerListener<>(listener, caller, handle), headers);
                }
            };
        } finally {
            handle.context.detach(previous);
        }
    }

    /// Runs callbacks in the caller's context. Otherwise a call that a callback starts would be cancelled with this one.
    private static final class CallerListener<R> extends ClientCall.Listener<R> {
        private final ClientCall.Listener<R> listener;
        private final Context caller;
        private final Handle handle;

        CallerListener(ClientCall.Listener<R> listener, Context caller, Handle handle) {
            this.listener = listener;
            this.caller = caller;
            this.handle = handle;
        }

        @Override
        public void onHeaders(Metadata headers) {
            caller.run(() -> listener.onHeaders(headers));
        }

        @Override
        public void onMessage(R message) {
            caller.run(() -> listener.onMessage(message));
        }

        @Override
        public void onReady() {
            caller.run(listener::onReady);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            try {
                caller.run(() -> listener.onClose(handle.explain(status), trailers));
            } finally {
                handle.context.close();
            }
        }
    }
}
