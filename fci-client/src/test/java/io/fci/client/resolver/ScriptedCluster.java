package io.fci.client.resolver;

import io.fci.client.FciClient;
import io.fci.v1.Change;
import io.fci.v1.GetGroupRequest;
import io.fci.v1.GetGroupResponse;
import io.fci.v1.Group;
import io.fci.v1.GroupServiceGrpc;
import io.fci.v1.Node;
import io.fci.v1.NodeSpec;
import io.fci.v1.ResponseHeader;
import io.fci.v1.WatchRequest;
import io.fci.v1.WatchResponse;
import io.fci.v1.WatchServiceGrpc;
import io.fci.v1.WatchedObject;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// One node's API on loopback, with the groups that a test gives it. Node `nX` has the address `127.0.0.X`.
final class ScriptedCluster implements AutoCloseable {
    final AtomicInteger snapshots = new AtomicInteger();

    private final String node;
    private final Server server;
    private final Map<String, WatchedObject> objects = new TreeMap<>();
    private final Map<ServerCallStreamObserver<WatchResponse>, List<String>> watches = new ConcurrentHashMap<>();
    private long revision = 100;
    private Status refusal = Status.OK;
    private volatile Group onlyInReads;

    ScriptedCluster(String node) throws IOException {
        this.node = node;
        for (int i = 1; i <= 3; i++) {
            setHost("n" + i, "127.0.0." + i);
        }
        server = Loopback.server("127.0.0.1", 0, null).addService(new WatchServiceGrpc.WatchServiceImplBase() {
            @Override
            public void watch(WatchRequest request, StreamObserver<WatchResponse> caller) {
                open(request, (ServerCallStreamObserver<WatchResponse>) caller);
            }
        }).addService(new GroupServiceGrpc.GroupServiceImplBase() {
            @Override
            public void getGroup(GetGroupRequest request, StreamObserver<GetGroupResponse> caller) {
                if (onlyInReads == null) {
                    caller.onError(Status.NOT_FOUND.asException());
                } else {
                    caller.onNext(GetGroupResponse.newBuilder().setHeader(header(1_000)).setGroup(onlyInReads).build());
                    caller.onCompleted();
                }
            }
        }).build().start();
    }

    int port() {
        return server.getPort();
    }

    FciClient client() {
        return FciClient.builder().endpoints("127.0.0.1:" + port()).plaintext().build();
    }

    int openWatches() {
        return watches.size();
    }

    /// Only later snapshots show the change.
    synchronized void setHost(String name, String host) {
        objects.put("nodes/" + name, WatchedObject.newBuilder().setNode(Node.newBuilder().setName("nodes/" + name)
                .setSpec(NodeSpec.newBuilder().setClientAddress(host + ":7400"))).build());
    }

    synchronized void put(Group.Builder group) {
        var object = WatchedObject.newBuilder().setGroup(group).build();
        objects.put(group.getName(), object);
        send(Change.Type.TYPE_PUT, object);
    }

    synchronized void delete(String name) {
        send(Change.Type.TYPE_DELETE, objects.remove(name));
    }

    /// Without bookmarks, a watch leaves this node after five seconds.
    synchronized void sendBookmarks() {
        watches.keySet().forEach(watch -> watch.onNext(response(WatchResponse.Kind.KIND_BOOKMARK).build()));
    }

    /// The group was committed, but this node has not applied it yet.
    void lagBehind(Group.Builder group) {
        onlyInReads = group.build();
    }

    /// Later watches get an earlier state, as from a node that lags.
    synchronized void rewind(long earlier, Group.Builder group) {
        revision = earlier;
        objects.put(group.getName(), WatchedObject.newBuilder().setGroup(group).build());
    }

    /// Fails all watches, also future ones, until it is called with OK.
    synchronized void refuse(Status status) {
        refusal = status;
        watches.keySet().forEach(watch -> watch.onError(status.asException()));
        watches.clear();
    }

    private synchronized void open(WatchRequest request, ServerCallStreamObserver<WatchResponse> watch) {
        if (!refusal.isOk()) {
            watch.onError(refusal.asException());
            return;
        }
        watch.setOnCancelHandler(() -> watches.remove(watch));
        boolean snapshot = request.getStartRevision() == 0;
        if (snapshot) {
            snapshots.incrementAndGet();
        }
        if (snapshot || request.getStartRevision() <= revision) {
            var response = response(snapshot ? WatchResponse.Kind.KIND_SNAPSHOT : WatchResponse.Kind.KIND_CHANGES);
            request.getNamesList().stream().filter(objects::containsKey).forEach(
                    name -> response.addChangesBuilder().setType(Change.Type.TYPE_PUT).setObject(objects.get(name)));
            watch.onNext(response.build());
        }
        watch.onNext(
                response(snapshot ? WatchResponse.Kind.KIND_SNAPSHOT_END : WatchResponse.Kind.KIND_BOOKMARK).build());
        watches.put(watch, request.getNamesList());
    }

    private void send(Change.Type type, WatchedObject object) {
        revision++;
        var response = response(WatchResponse.Kind.KIND_CHANGES)
                .addChanges(Change.newBuilder().setType(type).setObject(object)).build();
        watches.forEach((watch, names) -> {
            if (names.contains(object.getGroup().getName())) {
                watch.onNext(response);
            }
        });
    }

    private WatchResponse.Builder response(WatchResponse.Kind kind) {
        return WatchResponse.newBuilder().setKind(kind).setHeader(header(revision));
    }

    private ResponseHeader header(long at) {
        return ResponseHeader.newBuilder().setClusterId("6f1c2f6e-0000-4000-8000-000000000001").setNode("nodes/" + node)
                .setRevision(at).build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
