package io.fci.api.call;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Notes whether the caller of a write asks for an answer that no earlier attempt can overturn. It asks in a header,
/// because a field would change the request's digest on nodes that do not know it.
public final class FinalAnswers implements ServerInterceptor {
    public static final Metadata.Key<String> HEADER = Metadata.Key.of("fci-final-answer",
            Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Boolean> REQUESTED = Context.keyWithDefault("fci-final-answer", false);

    /// In a call.
    static boolean isRequested() {
        return REQUESTED.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        return "true".equals(headers.get(HEADER))
                ? Contexts.interceptCall(Context.current().withValue(REQUESTED, true), call, headers, next)
                : next.startCall(call, headers);
    }
}
