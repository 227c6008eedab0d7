package io.fci.consensus.ratis.workaround;

import io.fci.transport.PeerNetwork;
import io.fci.transport.tls.NodeCertificates;
import io.fci.transport.tls.PeerIdentity;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import javax.net.ssl.SSLSession;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollChannelOption;

/// The Raft port is for nodes, and for what servers of a log say to each other. Ratis serves its clients and administrators there too,
/// who may write entries and remove the whole log; in this program the node itself does what is needed of that.
///
/// It also opens the port on the node's other address, because Ratis knows only one.
public final class Admission implements GrpcServices.Customizer, ServerInterceptor {
    private final PeerNetwork network;

    public Admission(PeerNetwork network) {
        this.network = network;
    }

    @Override
    public NettyServerBuilder customize(NettyServerBuilder builder, EnumSet<GrpcServices.Type> types) {
        listenOnBothAddresses(builder);
        return builder.intercept(this);
    }

    private void listenOnBothAddresses(NettyServerBuilder builder) {
        var config = network.directory().config();
        if (config.addresses().size() > 1) {
            network.furtherListenAddress(network.listenAddresses().getFirst(), Epoll.isAvailable())
                    .ifPresent(address -> builder.withOption(EpollChannelOption.IP_FREEBIND, true)
                            .addListenAddress(new InetSocketAddress(address, config.ports().raft())));
        }
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata headers,
            ServerCallHandler<Q, A> next) {
        if (!RaftServerProtocolServiceGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName())) {
            return refused(call, Status.PERMISSION_DENIED,
                    "this port is for traffic between nodes; clients must use the API port");
        }
        // Without TLS there are no names to go by, and the node file says `insecure`.
        var session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        if (session == null) {
            return next.startCall(call, headers);
        }
        if (!isMember(session)) {
            return refused(call, Status.PERMISSION_DENIED, notAMember(session));
        }
        var admitted = new MemberCall<>(call, session);
        var listener = admitted.guard(next.startCall(admitted, headers));
        var subscription = network.directory().onChange(admitted::recheck);
        // gRPC cancels the context however the call ends.
        Context.current().addListener(_ -> subscription.close(), Runnable::run);
        admitted.recheck();
        return listener;
    }

    private boolean isMember(SSLSession session) {
        return network.credentials().flatMap(tls -> tls.identify(session)).filter(PeerIdentity::node).isPresent();
    }

    private static String notAMember(SSLSession session) {
        return "'" + NodeCertificates.nameOf(session) + "' is not a node of this cluster";
    }

    static <Q, A> ServerCall.Listener<Q> refused(ServerCall<Q, A> call, Status status, String why) {
        call.close(status.withDescription(why), new Metadata());
        return new ServerCall.Listener<>() {
        };
    }

    /// Ends when its caller is no longer a member. Synchronised, because another thread than Ratis' closes it then.
    private final class MemberCall<Q, A> extends SimpleForwardingServerCall<Q, A> {
        private final SSLSession session;
        private boolean closed;
        private volatile boolean denied;

        MemberCall(ServerCall<Q, A> call, SSLSession session) {
            super(call);
            this.session = session;
        }

        void recheck() {
            if (!isMember(session)) {
                denied = true;
                close(Status.PERMISSION_DENIED.withDescription(notAMember(session)), new Metadata());
            }
        }

        @Override
        public synchronized void sendHeaders(Metadata headers) {
            if (!closed) {
                super.sendHeaders(headers);
            }
        }

        @Override
        public synchronized void sendMessage(A message) {
            if (!closed) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void close(Status status, Metadata trailers) {
            if (!closed) {
                closed = true;
                super.close(status, trailers);
            }
        }

        Listener<Q> guard(Listener<Q> handler) {
            return new SimpleForwardingServerCallListener<>(handler) {
                @Override
                public void onMessage(Q message) {
                    if (!denied) {
                        super.onMessage(message);
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!denied) {
                        super.onHalfClose();
                    }
                }

                /// Ratis releases a stream that it did not close itself only when it is cancelled.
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
}
