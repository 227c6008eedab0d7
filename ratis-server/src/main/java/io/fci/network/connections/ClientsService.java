package io.fci.network.connections;

import com.google.protobuf.ByteString;
import io.fci.core.state.Names;
import io.fci.core.state.NodeName;
import io.fci.network.connections.ReportStore.Change;
import io.fci.network.connections.ReportStore.Update;
import io.fci.proto.journal.ClientsGrpc;
import io.fci.proto.journal.ClientsProto.ClientsUpdateReply;
import io.fci.proto.journal.ClientsProto.ClientsUpdateRequest;
import io.fci.proto.journal.ClientsProto.TellReply;
import io.fci.proto.journal.ClientsProto.TellRequest;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.guard.Peer;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Receives the connection reports of other nodes. The server that carries it must admit nodes of the cluster only.
public final class ClientsService extends ClientsGrpc.ClientsImplBase {
    private final String clusterId;
    private final ClientResets resets;
    private final Predicate<NodeName> known;

    /// @param known whether there is such a node: no other's report is stored
    public ClientsService(String clusterId, ClientResets resets, Predicate<NodeName> known) {
        this.known = known;
        this.clusterId = clusterId;
        this.resets = resets;
    }

    @Override
    public void update(ClientsUpdateRequest request, StreamObserver<ClientsUpdateReply> caller) {
        answer(request.getClusterId(), caller, () -> ClientsUpdateReply.newBuilder()
                .setVersion(resets.apply(node(request.getNode()), decode(request))).build());
    }

    @Override
    public void tell(TellRequest request, StreamObserver<TellReply> caller) {
        answer(request.getClusterId(), caller, () -> {
            resets.apply(node(request.getNode()), decode(request));
            return TellReply.getDefaultInstance();
        });
    }

    private <T> void answer(String cluster, StreamObserver<T> caller, Supplier<T> work) {
        if (ClusterIdCheck.rejects(clusterId, cluster, caller)) {
            return;
        }
        T reply;
        try {
            reply = work.get();
        } catch (IllegalArgumentException e) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription("invalid connection report: " + e.getMessage())
                    .asRuntimeException());
            return;
        }
        caller.onNext(reply);
        caller.onCompleted();
    }

    private NodeName node(String name) {
        if (!Names.isLabel(name) || !known.test(new NodeName(name))) {
            throw new IllegalArgumentException("the sender is not a member");
        }
        return new NodeName(name);
    }

    static Update decode(ClientsUpdateRequest request) {
        var changes = new ArrayList<Change>();
        int entries = 0;
        for (var each : request.getChangesList()) {
            var address = address(each.getAddress());
            entries += Math.max(1, (each.getAdded().size() + each.getRemoved().size())
                    / (4 + address.getAddress().length));
            requireAtMost(ReportLog.MAX_REQUEST_ENTRIES, entries);
            if (!Names.isLabel(each.getGroup())) {
                throw new IllegalArgumentException("an invalid group name");
            }
            changes.add(new Change(address, clients(each.getGroup(), address, each.getAdded()),
                    clients(each.getGroup(), address, each.getRemoved())));
        }
        return new Update(request.getSession(), request.getBaseVersion(), request.getVersion(), changes);
    }

    /// A report of 0.3.0 or earlier is a snapshot in one request.
    static Update decode(TellRequest request) {
        requireAtMost(ReportLog.MAX_LEGACY_ENTRIES, request.getConnectionsCount() + request.getMachinesCount());
        var peers = new HashMap<InetAddress, List<Peer>>();
        request.getConnectionsList().forEach(each -> peers
                .computeIfAbsent(address(each.getAddress()), _ -> new ArrayList<>())
                .add(new Peer(each.getPort(), address(each.getRemote()), each.getRemotePort())));
        request.getMachinesList().forEach(each -> peers
                .computeIfAbsent(address(each.getAddress()), _ -> new ArrayList<>())
                .add(new Peer(0, address(each.getRemote()), 0)));
        var group = "the groups of " + request.getNode();
        return new Update(0, 0, 0, peers.entrySet().stream().map(each -> new Change(each.getKey(),
                AddressClients.of(group, ConnectionSet.of(each.getKey(), each.getValue())),
                AddressClients.none(group, each.getKey()))).toList());
    }

    private static AddressClients clients(String group, InetAddress address, ByteString entries) {
        return AddressClients.of(group, ConnectionSet.decode(address, entries.asReadOnlyByteBuffer()));
    }

    private static void requireAtMost(int limit, int entries) {
        if (entries > limit) {
            throw new IllegalArgumentException("more than " + limit + " entries");
        }
    }

    private static InetAddress address(ByteString bytes) {
        try {
            return InetAddress.getByAddress(bytes.toByteArray());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an address of " + bytes.size() + " bytes", e);
        }
    }
}
