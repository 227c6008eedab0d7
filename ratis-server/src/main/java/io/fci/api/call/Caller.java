package io.fci.api.call;

import io.fci.transport.tls.NodeCertificates;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/// Who asks: the common name of the client's certificate. Recorded with what was changed.
public final class Caller implements ServerInterceptor {
    static final String ANONYMOUS = "anonymous";

    private static final Context.Key<String> NAME = Context.keyWithDefault("fci-caller", ANONYMOUS);

    /// In a call.
    public static String name() {
        return NAME.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        return Contexts.interceptCall(Context.current().withValue(NAME, nameOf(call)), call, headers, next);
    }

    private static String nameOf(ServerCall<?, ?> call) {
        var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return session == null ? ANONYMOUS : NodeCertificates.nameOf(session);
    }
}
