package io.fci.client.resolver;

import static io.fci.testing.TestTimeouts.scaled;

import com.google.protobuf.StringValue;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCredentials;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// An instance's gRPC server, which answers every call with its name.
final class NamedServer implements AutoCloseable {
    static final MethodDescriptor<StringValue, StringValue> METHOD = MethodDescriptor
            .<StringValue, StringValue>newBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING).setFullMethodName("test.Orders/Call")
            .setRequestMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(StringValue.getDefaultInstance())).build();

    /// The request for a call that stays open after the answer.
    static final String HOLD = "hold";

    /// The request for a call that fails with UNAVAILABLE the first time.
    static final String FLAKY = "flaky";

    final AtomicInteger connections = new AtomicInteger();
    final BlockingQueue<ServerCall<StringValue, StringValue>> held = new LinkedBlockingQueue<>();
    final Server server;
    final int port;
    volatile String authority;

    private final AtomicInteger flakyCalls = new AtomicInteger();

    /// @param credentials null for plaintext
    NamedServer(String name, String host, int port, ServerCredentials credentials) throws IOException {
        server = Loopback.server(host, port, credentials)
                .addService(ServerServiceDefinition.builder("test.Orders")
                        .addMethod(METHOD, (call, headers) -> serve(name, call)).build())
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        connections.incrementAndGet();
                        return attributes;
                    }
                }).build().start();
        this.port = server.getPort();
    }

    private ServerCall.Listener<StringValue> serve(String name, ServerCall<StringValue, StringValue> call) {
        authority = call.getAuthority();
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(StringValue request) {
                if (request.getValue().equals(FLAKY) && flakyCalls.getAndIncrement() == 0) {
                    call.close(Status.UNAVAILABLE, new Metadata());
                    return;
                }
                call.sendHeaders(new Metadata());
                call.sendMessage(StringValue.of(name));
                if (request.getValue().equals(HOLD)) {
                    held.add(call);
                } else {
                    call.close(Status.OK, new Metadata());
                }
            }
        };
    }

    /// Returns when the port is free.
    @Override
    public void close() {
        try {
            if (!server.shutdownNow().awaitTermination(scaled(30), TimeUnit.SECONDS)) {
                throw new AssertionError("the server did not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
