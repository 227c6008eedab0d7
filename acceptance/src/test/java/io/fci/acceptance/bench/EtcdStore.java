package io.fci.acceptance.bench;

import static io.fci.acceptance.Eventually.eventually;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.fci.acceptance.Plan;
import io.fci.v1.Group;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/// A write is a `Put` of the encoded group under its name, over a channel like that of FCI's client. The few fields of etcd's messages that
/// are needed go by their numbers, which spares a dependency with another version of gRPC.
final class EtcdStore implements Store {
    private static final MethodDescriptor<Empty, Empty> PUT = method("KV/Put");
    private static final MethodDescriptor<Empty, Empty> RANGE = method("KV/Range");
    private static final MethodDescriptor<Empty, Empty> STATUS = method("Maintenance/Status");
    private static final int KEY = 1;
    private static final int PUT_VALUE = 2;
    private static final int RANGE_PAIRS = 2;
    private static final int PAIR_VERSION = 4;
    private static final int STATUS_HEADER = 1;
    private static final int STATUS_LEADER = 4;
    private static final int HEADER_MEMBER = 2;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ManagedChannel channel;

    EtcdStore(String address) {
        channel = NettyChannelBuilder.forAddress(new InetSocketAddress(address, 2379)).eventLoopGroup(loop)
                .channelType(NioSocketChannel.class).directExecutor().disableRetry().usePlaintext().build();
    }

    static String leader(Plan plan) {
        return eventually("etcd has a leader", PATIENCE,
                () -> plan.nodes().stream().filter(node -> leads(plan.address(node))).toList(),
                leaders -> leaders.size() == 1).getFirst();
    }

    private static boolean leads(String address) {
        try (var member = new EtcdStore(address)) {
            var status = member.call(STATUS, UnknownFieldSet.newBuilder());
            return status.getField(STATUS_LEADER).getVarintList()
                    .equals(nested(status, STATUS_HEADER).getField(HEADER_MEMBER).getVarintList());
        }
    }

    @Override
    public void create(Group group) {
        write(group);
    }

    @Override
    public void write(Group group) {
        call(PUT, keyed(group.getName()).mergeLengthDelimitedField(PUT_VALUE, group.toByteString()));
    }

    @Override
    public long version(String name) {
        return nested(call(RANGE, keyed(name)), RANGE_PAIRS).getField(PAIR_VERSION).getVarintList().getFirst();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        loop.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS);
    }

    private UnknownFieldSet call(MethodDescriptor<Empty, Empty> method, UnknownFieldSet.Builder request) {
        var options = CallOptions.DEFAULT.withWaitForReady().withDeadlineAfter(PATIENCE);
        var message = Empty.newBuilder().setUnknownFields(request.build()).build();
        return ClientCalls.blockingUnaryCall(channel, method, options, message).getUnknownFields();
    }

    private static UnknownFieldSet.Builder keyed(String key) {
        return UnknownFieldSet.newBuilder().mergeLengthDelimitedField(KEY, ByteString.copyFromUtf8(key));
    }

    private static UnknownFieldSet nested(UnknownFieldSet message, int field) {
        try {
            return UnknownFieldSet.parseFrom(message.getField(field).getLengthDelimitedList().getFirst());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MethodDescriptor<Empty, Empty> method(String name) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller).setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("etcdserverpb." + name).build();
    }
}
