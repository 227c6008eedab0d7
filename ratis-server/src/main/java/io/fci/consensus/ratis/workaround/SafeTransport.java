package io.fci.consensus.ratis.workaround;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;

/// Places [SafeAppends], [SafeVotes] and the [HistoryGuard] between the Ratis server and its gRPC transport.
final class SafeTransport implements GrpcServices {
    private final SafeAppends appends;
    private final VoteRequests voteRequests = new VoteRequests();
    private final SafeVotes votes;
    private final Optional<HistoryGuard> history;
    private final Optional<MemberResolver> resolver;
    private final GrpcServices grpc;

    /// @param transport creates the gRPC transport that delivers incoming calls to the given server
    SafeTransport(RaftServer server, Optional<LogRecovery> recovery, Optional<HistoryGuard> history,
            Optional<MemberResolver> resolver, Function<RaftServer, GrpcServices> transport) {
        this.appends = new SafeAppends(server, recovery);
        this.votes = new SafeVotes(server, recovery.map(LogRecovery::floor), history, voteRequests);
        this.history = history;
        this.resolver = resolver;
        this.grpc = transport.apply(intercept(server));
    }

    static SafeTransport of(RaftServer server) {
        return (SafeTransport) server.getServerRpc();
    }

    /// A proxy, because only four of the interface's several dozen methods change.
    private RaftServer intercept(RaftServer server) {
        return (RaftServer) Proxy.newProxyInstance(RaftServer.class.getClassLoader(), new Class<?>[]{RaftServer.class},
                (_, method, arguments) -> {
                    try {
                        if (arguments != null) {
                            requireRecipient(server, arguments[0]);
                        }
                        return switch (method.getName()) {
                            case "appendEntriesAsync" -> append((AppendEntriesRequestProto) arguments[0]);
                            case "requestVote" -> votes.answer((RequestVoteRequestProto) arguments[0]);
                            case "installSnapshot" -> receiveSnapshot((InstallSnapshotRequestProto) arguments[0]);
                            case "startLeaderElection" -> startElection((StartLeaderElectionRequestProto) arguments[0]);
                            default -> method.invoke(server, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (history.isPresent()) {
            history.get().admit(request);
        }
        return appends.append(request);
    }

    private InstallSnapshotReplyProto receiveSnapshot(InstallSnapshotRequestProto request) throws IOException {
        if (history.isPresent()) {
            history.get().admit(request);
        }
        return appends.installSnapshot(request);
    }

    /// Ratis answers a request for any ID. A leader would then count the acknowledgements of a node's old log for the
    /// new, empty log that is about to replace it at the same address.
    private static void requireRecipient(RaftServer server, Object request) throws IOException {
        var recipient = switch (request) {
            case AppendEntriesRequestProto append -> append.getServerRequest().getReplyId();
            case RequestVoteRequestProto vote -> vote.getServerRequest().getReplyId();
            case InstallSnapshotRequestProto install -> install.getServerRequest().getReplyId();
            case StartLeaderElectionRequestProto election -> election.getServerRequest().getReplyId();
            case null, default -> server.getId().toByteString();
        };
        if (!recipient.equals(server.getId().toByteString())) {
            throw new IOException("the request is for " + recipient.toStringUtf8() + ", but this is " + server.getId());
        }
    }

    /// Makes this node a candidate at once.
    StartLeaderElectionReplyProto startElection(StartLeaderElectionRequestProto request) throws IOException {
        if (!votes.admits(request.getLeaderLastEntry())) {
            throw new IOException("this node cannot lead until it has recovered its lost log entries");
        }
        return appends.startElection(request);
    }

    VoteRequests voteRequests() {
        return voteRequests;
    }

    GrpcServicesImpl grpc() {
        return (GrpcServicesImpl) grpc;
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return votes.request(request, grpc);
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return grpc.appendEntries(request);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return grpc.installSnapshot(request);
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return grpc.startLeaderElection(request);
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return grpc.async();
    }

    @Override
    public void handleException(RaftPeerId peer, Exception error, boolean reconnect) {
        grpc.handleException(peer, error, reconnect);
    }

    @Override
    public void notifyNotLeader(RaftGroupId group) {
        grpc.notifyNotLeader(group);
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        grpc.addRaftPeers(resolver.isPresent() ? resolver.get().route(peers) : peers);
    }

    @Override
    public RpcType getRpcType() {
        return grpc.getRpcType();
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return grpc.getInetSocketAddress();
    }

    @Override
    public void start() throws IOException {
        grpc.start();
    }

    @Override
    public void close() throws IOException {
        grpc.close();
    }
}
