package io.fci.network.connections;

import io.fci.core.state.Names;
import io.fci.core.state.NodeName;
import io.fci.proto.journal.ClientsGrpc;
import io.fci.proto.journal.ClientsProto;
import io.fci.proto.journal.ClientsProto.TellReply;
import io.fci.proto.journal.ClientsProto.TellRequest;
import io.fci.transport.ClusterIdCheck;
import io.fci.transport.guard.Peer;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.function.Predicate;

/// Hears of the connections of other nodes. The server that carries it must admit nodes of the cluster only.
public final class ClientsService extends ClientsGrpc.ClientsImplBase {
    private final String clusterId;
    private final Remembered remembered;
    private final Predicate<NodeName> known;

    /// @param known whether there is such a node: nobody else is remembered
    public ClientsService(String clusterId, Remembered remembered, Predicate<NodeName> known) {
        this.known = known;
        this.clusterId = clusterId;
        this.remembered = remembered;
    }

    @Override
    public void tell(TellRequest request, StreamObserver<TellReply> caller) {
        if (ClusterIdCheck.rejects(clusterId, request.getClusterId(), caller)) {
            return;
        }
        if (request.getConnectionsCount() + request.getMachinesCount() > Telling.MOST_CONNECTIONS
                || !Names.isLabel(request.getNode())
                || !known.test(new NodeName(request.getNode()))) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription(request.getConnectionsCount()
                    + " connections of node '" + request.getNode() + "'").asRuntimeException());
            return;
        }
        try {
            var connections = new ArrayList<ClientConnection>();
            for (var each : request.getConnectionsList()) {
                connections.add(read(each));
            }
            for (var each : request.getMachinesList()) {
                connections.add(ClientConnection.machine(InetAddress.getByAddress(each.getAddress().toByteArray()),
                        InetAddress.getByAddress(each.getRemote().toByteArray())));
            }
            remembered.tell(new NodeName(request.getNode()), connections);
        } catch (UnknownHostException e) {
            caller.onError(Status.INVALID_ARGUMENT.withDescription("an address of a wrong length")
                    .asRuntimeException());
            return;
        }
        caller.onNext(TellReply.getDefaultInstance());
        caller.onCompleted();
    }

    private static ClientConnection read(ClientsProto.Connection in) throws UnknownHostException {
        return new ClientConnection(InetAddress.getByAddress(in.getAddress().toByteArray()), new Peer(in.getPort(),
                InetAddress.getByAddress(in.getRemote().toByteArray()), in.getRemotePort()));
    }
}
