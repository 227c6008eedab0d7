package io.fci.consensus.ratis.workaround;

import io.fci.consensus.ratis.support.Causes;
import io.fci.consensus.ratis.support.RaftIds;
import io.fci.transport.PeerNetwork;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a new connection to each peer that this node needs and that does not answer.
///
/// Ratis keeps one connection to a peer and never doubts it. When the machine at its other end is gone, TCP repeats what got
/// lost ever more seldom, up to two minutes apart; so a node that comes back would get neither entries nor votes for as long.
/// Therefore a silent peer is asked a trifle over that connection. Who answers it is only slow, and is left alone: what is
/// under way to it, a snapshot perhaps, must arrive. Else the connection is replaced, again and again until the peer is there.
/// So that nobody waits for the next time, a peer whose machine took no connections and now takes one gets its new one at once.
///
/// A peer whose address or network path changes gets a new connection at once. A follower also checks its connections
/// to the other followers every few seconds, so that an election need not wait for a handshake.
///
/// Called by one thread; never blocks.
public final class Reconnecting implements Runnable {
    public static final long EVERY_MILLIS = 250;

    /// What a connection has to come about, on a busy machine and with TLS too. TCP tries two or three times meanwhile, at
    /// most two seconds apart.
    private static final Duration ENOUGH = Duration.ofSeconds(3);

    /// A peer that accepts connections gets this many times as long after the first replacement. On overloaded machines
    /// a handshake takes longer than [#ENOUGH], and each replacement would start it again.
    private static final int BUSY_FACTOR = 4;

    /// A follower checks its connection to another follower once in this many runs.
    private static final int FOLLOWER_CHECK_RUNS = 20;

    private static final Logger LOG = LoggerFactory.getLogger(Reconnecting.class);

    private final ServerHandle handle;
    private final PeerNetwork network;
    private final Map<RaftPeerId, Watched> watched = new HashMap<>();
    /// For how many runs each peer has been a follower beside this node, modulo [#FOLLOWER_CHECK_RUNS].
    private final Map<RaftPeerId, Integer> followerRuns = new HashMap<>();
    private final Duration patience;
    private final int questions;

    /// Whose answer is awaited.
    private final Set<RaftPeerId> asked = ConcurrentHashMap.newKeySet();

    /// Questions in a row without an answer.
    private final Map<RaftPeerId, Integer> unanswered = new ConcurrentHashMap<>();

    /// @param door empty while the peer is not a known member
    private record Watched(Optional<PeerNetwork.Route> route, Optional<Knocking> door) {}

    public Reconnecting(ServerHandle handle, PeerNetwork network, Duration silence, Duration requestTimeout) {
        this.handle = handle;
        this.network = network;
        this.patience = silence;
        this.questions = Math.toIntExact(Math.ceilDiv(ENOUGH.toMillis(), requestTimeout.toMillis()));
    }

    @Override
    public void run() {
        var peers = peers();
        watched.keySet().retainAll(peers);
        for (var peer : Set.copyOf(followerRuns.keySet())) {
            if (!peers.contains(peer) || !isOtherFollower(peer)) {
                followerRuns.remove(peer);
                // An election gets the first, quick replacement.
                unanswered.remove(peer);
            }
        }
        peers.forEach(peer -> {
            var door = followRoute(peer).door();
            if (!needed(peer)) {
                door.ifPresent(Knocking::forget);
                if (!isOtherFollower(peer)) {
                    unanswered.remove(peer);
                } else if (followerRuns.merge(peer, 0, (runs, _) -> (runs + 1) % FOLLOWER_CHECK_RUNS) == 0) {
                    check(peer, door);
                }
                return;
            }
            check(peer, door);
            door.ifPresent(each -> each.knock(() -> isBack(peer)));
        });
    }

    private void check(RaftPeerId peer, Optional<Knocking> door) {
        if (asked.add(peer)) {
            answer(peer).handle((reply, error) -> error == null ? Status.OK : Status.fromThrowable(error))
                    .thenAccept(status -> answered(peer, door, status));
        }
    }

    private boolean isOtherFollower(RaftPeerId peer) {
        return handle.findDivision().map(division -> division.getInfo().getLeaderId())
                .filter(leader -> !leader.equals(handle.id()) && !leader.equals(peer)).isPresent();
    }

    /// Includes a new voter that the leader is still bringing up to date.
    private Set<RaftPeerId> peers() {
        var peers = new HashSet<RaftPeerId>();
        handle.findDivision().ifPresent(division -> {
            division.getRaftConf().getAllPeers().forEach(peer -> peers.add(peer.getId()));
            division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()
                    .forEach(follower -> peers.add(RaftPeerId.valueOf(follower.getId().getId())));
        });
        peers.remove(handle.id());
        return peers;
    }

    private Watched followRoute(RaftPeerId peer) {
        var route = network.routeTo(RaftIds.nodeOf(peer));
        var before = watched.get(peer);
        if (before != null && before.route().equals(route)) {
            return before;
        }
        if (before != null) {
            unanswered.remove(peer);
            replace(peer, Status.UNAVAILABLE.withDescription("the peer's address or network path has changed"));
        }
        int port = network.directory().config().ports().raft();
        var now = new Watched(route, route.map(each -> new Knocking(new InetSocketAddress(each.address(), port))));
        watched.put(peer, now);
        return now;
    }

    /// A leader needs its followers; who has no leader needs everyone, for their votes; a follower is fed by its leader.
    private boolean needed(RaftPeerId peer) {
        var role = handle.findDivision().map(division -> division.getInfo().getRoleInfoProto())
                .orElse(RoleInfoProto.getDefaultInstance());
        return switch (role.getPeerInfoCase()) {
            case LEADERINFO -> role.getLeaderInfo()
                    .getFollowerInfoList()
                    .stream()
                    .filter(follower -> follower.getId().getId().equals(peer.toByteString()))
                    .anyMatch(follower -> follower.getLastRpcElapsedTimeMs() > patience.toMillis());
            case FOLLOWERINFO -> leaderOf(role).isEmpty();
            case CANDIDATEINFO -> true;
            case PEERINFO_NOT_SET -> false;
        };
    }

    /// Ratis describes "no leader" as one without a name.
    static Optional<ServerRpcProto> leaderOf(RoleInfoProto role) {
        return Optional.of(role.getFollowerInfo().getLeaderInfo()).filter(info -> !info.getId().getId().isEmpty());
    }

    /// What a follower asks a leader before a read of Ratis' own kind; nobody else has to do anything for it. It ends with
    /// Ratis' time limit of a request.
    private CompletableFuture<?> answer(RaftPeerId peer) {
        var question = RaftClientRequest.newBuilder()
                .setClientId(handle.client())
                .setServerId(peer)
                .setGroupId(handle.group())
                .setCallId(handle.nextCall())
                .setMessage(Message.EMPTY)
                .setType(RaftClientRequest.readRequestType())
                .build();
        try {
            return handle.server().getServerRpc()
                    .async()
                    .readIndexAsync(ReadIndexRequestProto.newBuilder()
                            .setServerRequest(handle.header(handle.id(), peer, question.getCallId()))
                            .setClientRequest(ClientProtoUtils.toRaftClientRequestProto(question, false))
                            .build());
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void answered(RaftPeerId peer, Optional<Knocking> door, Status status) {
        boolean silent = switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true;
            // Whatever else it says, it has come over this connection.
            default -> false;
        };
        if (!silent || !(needed(peer) || isOtherFollower(peer))) {
            unanswered.remove(peer);
            asked.remove(peer);
            return;
        }
        int now = unanswered.merge(peer, 1, Integer::sum);
        if (now == questions) {
            LOG.warn("Peer does not respond on its Raft port; reconnecting: peer={} error={}", peer,
                    Causes.sentence(status.asException()));
        }
        var busy = door.filter(each -> each.isThere() && status.getCode() == Status.Code.DEADLINE_EXCEEDED);
        if ((now - questions) % (busy.isPresent() ? questions * BUSY_FACTOR : questions) == 0) {
            // Its machine may have failed since it accepted a connection.
            busy.ifPresent(Knocking::forget);
            replace(peer, status);
        } else {
            asked.remove(peer);
        }
    }

    private void isBack(RaftPeerId peer) {
        // Its log may have begun to arrive meanwhile.
        if (needed(peer)) {
            LOG.info("Peer accepts connections again: peer={}", peer);
            unanswered.remove(peer);
            replace(peer,
                    Status.UNAVAILABLE.withDescription("the connection is older than the machine at its other end"));
        }
    }

    private void replace(RaftPeerId peer, Status why) {
        Thread.ofVirtual().name("reconnect-" + peer).start(() -> {
            try {
                replaceNow(handle.server().getServerRpc(), peer, why);
            } finally {
                asked.remove(peer);
            }
        });
    }

    /// Clears the calling thread's interrupt status.
    static void replaceNow(RaftServerRpc transport, RaftPeerId peer, Status why) {
        // Ratis lets calls end for some seconds before it closes a connection, but not on an interrupted thread.
        Thread.currentThread().interrupt();
        try {
            transport.handleException(peer, new IOException(why.toString()), true);
        } finally {
            var _ = Thread.interrupted();
        }
    }
}
