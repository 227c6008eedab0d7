package io.fci.acceptance.bench;

import com.google.protobuf.StringValue;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/// A gRPC server in this process, which clients reach through a relay that runs as the instance. It answers with the
/// address of the relay's node.
final class RelayedServer implements AutoCloseable {
    static final MethodDescriptor<StringValue, StringValue> METHOD = MethodDescriptor
            .<StringValue, StringValue>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY).setFullMethodName("bench.Relayed/Call")
            .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance())).build();

    private static final Path SHARED = Testbed.DIRECTORY.getParent();

    /// The server logs a stack trace whenever a relay dies during a call. The field keeps the logger and its level alive.
    private static final Logger TRANSPORT_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private final String host;
    private final Server server;
    private final DatagramSocket starts;

    RelayedServer(String host) {
        this.host = host;
        TRANSPORT_LOG.setLevel(Level.SEVERE);
        Machine.run("install", Service.PROGRAMS + "bench-relay.pl", SHARED.toString());
        try {
            starts = new DatagramSocket(new InetSocketAddress(host, 0));
            starts.setSoTimeout((int) FciCluster.PATIENCE.toMillis());
            server = NettyServerBuilder.forAddress(new InetSocketAddress(host, 0)).directExecutor()
                    .permitKeepAliveTime(10, TimeUnit.SECONDS)
                    .addService(ServerServiceDefinition.builder("bench.Relayed")
                            .addMethod(METHOD, (call, _) -> answer(call)).build())
                    .build().start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ServerCall.Listener<StringValue> answer(ServerCall<StringValue, StringValue> call) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                var relay = (InetSocketAddress) call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
                call.sendHeaders(new Metadata());
                call.sendMessage(StringValue.of(relay.getAddress().getHostAddress()));
                call.close(Status.OK, new Metadata());
            }
        };
    }

    String[] relayCommand() {
        var clockGettime = switch (System.getProperty("os.arch")) {
            case "amd64" -> "228";
            case "aarch64" -> "113";
            default -> throw new IllegalStateException("the relay supports only amd64 and aarch64");
        };
        return new String[]{"/usr/bin/perl", SHARED + "/bench-relay.pl", host, "" + server.getPort(),
                "" + starts.getLocalPort(), clockGettime};
    }

    /// Returns when the first relay after `since` began to accept connections. All nodes share the clock of
    /// `System.nanoTime`.
    long awaitStartAfter(long since) {
        try {
            long start;
            do {
                var packet = new DatagramPacket(new byte[32], 32);
                starts.receive(packet);
                start = Long.parseLong(new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII));
            } while (start < since);
            return start;
        } catch (IOException e) {
            throw new UncheckedIOException("no relay reported its start", e);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        starts.close();
    }
}
