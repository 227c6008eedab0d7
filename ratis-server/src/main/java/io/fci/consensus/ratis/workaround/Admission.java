package io.fci.consensus.ratis.workaround;

import io.fci.transport.tls.NodeCertificates;
import java.util.EnumSet;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;

/// The Raft port is for nodes, and for what servers of a log say to each other. Ratis serves its clients and administrators there too,
/// who may write entries and remove the whole log; in this program the node itself does what is needed of that.
public final class Admission implements GrpcServices.Customizer, ServerInterceptor {
    private final NodeCertificates members;

    public Admission(NodeCertificates members) {
        this.members = members;
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        return builder.intercept(this);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return refused(call, "this port is for traffic between nodes; clients must use the API port");
        }
        // Without TLS there are no names to go by, and the node file says `insecure`.
        var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session != null && !members.speaks(session)) {
            return refused(call, "'" + NodeCertificates.nameOf(session) + "' is not a node of this cluster");
        }
        return next.startCall(call, headers);
    }

    private static <Q, A> ServerCall.Listener<Q> refused(ServerCall<Q, A> call, String why) {
        call.close(Status.PERMISSION_DENIED.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {
        };
    }
}
