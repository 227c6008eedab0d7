package io.fci.api.call;

import io.fci.transport.tls.NodeCertificates;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/// What nodes say to each other is for nodes: a certificate that only lets a person in must not propose in everybody's
/// name. Without TLS there are no names to go by, and the node file says `insecure`.
public final class PeersOnly implements ServerInterceptor {
    private static final String PRIVATE = "fci.journal.";

    private final NodeCertificates members;

    public PeersOnly(NodeCertificates members) {
        this.members = members;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session != null && call.getMethodDescriptor().getFullMethodName().startsWith(PRIVATE)
                && !members.speaks(session)) {
            call.close(Status.PERMISSION_DENIED.withDescription("'" + NodeCertificates.nameOf(session)
                    + "' is not a node of this cluster; this service is for cluster nodes only"), new Metadata());
            return new ServerCall.Listener<>() {
            };
        }
        return next.startCall(call, headers);
    }
}
