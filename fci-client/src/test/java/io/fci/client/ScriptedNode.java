package io.fci.client;

import com.google.protobuf.Any;
import com.google.rpc.ErrorInfo;
import io.fci.v1.CheckOwnershipRequest;
import io.fci.v1.CheckOwnershipResponse;
import io.fci.v1.CreateGroupRequest;
import io.fci.v1.CreateGroupResponse;
import io.fci.v1.DeleteGroupRequest;
import io.fci.v1.DeleteGroupResponse;
import io.fci.v1.DemoteNodesRequest;
import io.fci.v1.DemoteNodesResponse;
import io.fci.v1.ErrorReason;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.GetGroupResponse;
import io.fci.v1.GroupServiceGrpc;
import io.fci.v1.InstanceServiceGrpc;
import io.fci.v1.ListEndpointsRequest;
import io.fci.v1.ListEndpointsResponse;
import io.fci.v1.ListGroupsRequest;
import io.fci.v1.ListGroupsResponse;
import io.fci.v1.NodeServiceGrpc;
import io.fci.v1.OutputServiceGrpc;
import io.fci.v1.ReadOutputRequest;
import io.fci.v1.ReadOutputResponse;
import io.fci.v1.RemoveNodeRequest;
import io.fci.v1.RemoveNodeResponse;
import io.fci.v1.ResponseHeader;
import io.fci.v1.UpdateGroupRequest;
import io.fci.v1.UpdateGroupResponse;
import io.fci.v1.WatchRequest;
import io.fci.v1.WatchResponse;
import io.fci.v1.WatchServiceGrpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/// A node on loopback that does what a test tells it, call by call; the last instruction is repeated.
final class ScriptedNode implements AutoCloseable {
    static final String CLUSTER = "6f1c2f6e-0000-4000-8000-000000000001";

    final List<CreateGroupRequest> created = new CopyOnWriteArrayList<>();
    final List<GetGroupRequest> asked = new CopyOnWriteArrayList<>();
    final List<UpdateGroupRequest> updated = new CopyOnWriteArrayList<>();
    final List<ListGroupsRequest> listed = new CopyOnWriteArrayList<>();
    final List<WatchRequest> watched = new CopyOnWriteArrayList<>();
    final List<ReadOutputRequest> read = new CopyOnWriteArrayList<>();
    final List<RemoveNodeRequest> removed = new CopyOnWriteArrayList<>();
    final List<Metadata> headers = new CopyOnWriteArrayList<>();

    private final Queue<Consumer<StreamObserver<CreateGroupResponse>>> creates = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<GetGroupResponse>>> gets = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<WatchResponse>>> watches = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<ReadOutputResponse>>> outputs = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<CheckOwnershipResponse>>> checks = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<UpdateGroupResponse>>> updates = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<ListGroupsResponse>>> lists = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<DeleteGroupResponse>>> deletes = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<ListEndpointsResponse>>> endpointLists = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<RemoveNodeResponse>>> removals = new ArrayDeque<>();
    private final Queue<Consumer<StreamObserver<DemoteNodesResponse>>> demotions = new ArrayDeque<>();
    private final Server server;

    ScriptedNode() throws IOException {
        this(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), InsecureServerCredentials.create());
    }

    ScriptedNode(InetSocketAddress address, ServerCredentials credentials) throws IOException {
        server = NettyServerBuilder.forAddress(address, credentials)
                .maxConcurrentCallsPerConnection(100)
                .addService(new GroupServiceGrpc.GroupServiceImplBase() {
                    @Override
                    public void createGroup(CreateGroupRequest request, StreamObserver<CreateGroupResponse> caller) {
                        created.add(request);
                        next(creates).accept(caller);
                    }

                    @Override
                    public void updateGroup(UpdateGroupRequest request, StreamObserver<UpdateGroupResponse> caller) {
                        updated.add(request);
                        next(updates).accept(caller);
                    }

                    @Override
                    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> caller) {
                        listed.add(request);
                        next(lists).accept(caller);
                    }

                    @Override
                    public void deleteGroup(DeleteGroupRequest request, StreamObserver<DeleteGroupResponse> caller) {
                        next(deletes).accept(caller);
                    }

                    @Override
                    public void getGroup(GetGroupRequest request, StreamObserver<GetGroupResponse> caller) {
                        asked.add(request);
                        next(gets).accept(caller);
                    }
                })
                .addService(new NodeServiceGrpc.NodeServiceImplBase() {
                    @Override
                    public void listEndpoints(ListEndpointsRequest request,
                            StreamObserver<ListEndpointsResponse> caller) {
                        next(endpointLists).accept(caller);
                    }

                    @Override
                    public void removeNode(RemoveNodeRequest request, StreamObserver<RemoveNodeResponse> caller) {
                        removed.add(request);
                        next(removals).accept(caller);
                    }

                    @Override
                    public void demoteNodes(DemoteNodesRequest request, StreamObserver<DemoteNodesResponse> caller) {
                        next(demotions).accept(caller);
                    }
                })
                .addService(new InstanceServiceGrpc.InstanceServiceImplBase() {
                    @Override
                    public void checkOwnership(CheckOwnershipRequest request,
                            StreamObserver<CheckOwnershipResponse> caller) {
                        next(checks).accept(caller);
                    }
                })
                .addService(new WatchServiceGrpc.WatchServiceImplBase() {
                    @Override
                    public void watch(WatchRequest request, StreamObserver<WatchResponse> caller) {
                        watched.add(request);
                        next(watches).accept(caller);
                    }
                })
                .addService(new OutputServiceGrpc.OutputServiceImplBase() {
                    @Override
                    public void readOutput(ReadOutputRequest request, StreamObserver<ReadOutputResponse> caller) {
                        read.add(request);
                        next(outputs).accept(caller);
                    }
                })
                .intercept(new ServerInterceptor() {
                    @Override
                    public <Q, A> ServerCall.Listener<Q> interceptCall(ServerCall<Q, A> call, Metadata sent,
                            ServerCallHandler<Q, A> handler) {
                        headers.add(sent);
                        return handler.startCall(call, sent);
                    }
                })
                .build()
                .start();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    ScriptedNode onCreate(Consumer<StreamObserver<CreateGroupResponse>> what) {
        creates.add(what);
        return this;
    }

    ScriptedNode onGet(Consumer<StreamObserver<GetGroupResponse>> what) {
        gets.add(what);
        return this;
    }

    ScriptedNode onUpdate(Consumer<StreamObserver<UpdateGroupResponse>> what) {
        updates.add(what);
        return this;
    }

    ScriptedNode onList(Consumer<StreamObserver<ListGroupsResponse>> what) {
        lists.add(what);
        return this;
    }

    ScriptedNode onDelete(Consumer<StreamObserver<DeleteGroupResponse>> what) {
        deletes.add(what);
        return this;
    }

    ScriptedNode onCheck(Consumer<StreamObserver<CheckOwnershipResponse>> what) {
        checks.add(what);
        return this;
    }

    ScriptedNode onWatch(Consumer<StreamObserver<WatchResponse>> what) {
        watches.add(what);
        return this;
    }

    ScriptedNode onEndpoints(Consumer<StreamObserver<ListEndpointsResponse>> what) {
        endpointLists.add(what);
        return this;
    }

    ScriptedNode onRemove(Consumer<StreamObserver<RemoveNodeResponse>> what) {
        removals.add(what);
        return this;
    }

    ScriptedNode onDemote(Consumer<StreamObserver<DemoteNodesResponse>> what) {
        demotions.add(what);
        return this;
    }

    ScriptedNode onOutput(Consumer<StreamObserver<ReadOutputResponse>> what) {
        outputs.add(what);
        return this;
    }

    private static synchronized <T> T next(Queue<T> script) {
        return script.size() > 1 ? script.remove() : script.element();
    }

    static <T> Consumer<StreamObserver<T>> answer(T message) {
        return caller -> {
            caller.onNext(message);
            caller.onCompleted();
        };
    }

    static <T> Consumer<StreamObserver<T>> refuse(StatusRuntimeException status) {
        return caller -> caller.onError(status);
    }

    static <T> Consumer<StreamObserver<T>> silence() {
        return caller -> {};
    }

    static ResponseHeader header(long revision) {
        return ResponseHeader.newBuilder().setClusterId(CLUSTER).setNode("nodes/n1").setRevision(revision).build();
    }

    static StatusRuntimeException status(com.google.rpc.Code code, ErrorReason reason, String message) {
        return status(code, reason, message, "fact", "value");
    }

    static StatusRuntimeException status(com.google.rpc.Code code, ErrorReason reason, String message, String fact,
            String value) {
        return StatusProto.toStatusRuntimeException(com.google.rpc.Status.newBuilder()
                .setCode(code.getNumber())
                .setMessage(message)
                .addDetails(Any.pack(ErrorInfo.newBuilder()
                        .setDomain("fci")
                        .setReason(reason.name().substring("ERROR_REASON_".length()))
                        .putMetadata(fact, value)
                        .build()))
                .build());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
