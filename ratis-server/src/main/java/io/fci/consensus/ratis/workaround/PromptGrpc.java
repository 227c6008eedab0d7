package io.fci.consensus.ratis.workaround;

import java.time.Duration;
import java.util.Optional;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/// Ratis' gRPC transport inside a [SafeTransport], with a [PromptAppender] for each follower.
/// On the wire it is the same, so nodes of all releases share a log.
public final class PromptGrpc implements RpcType {
    private static final String RECOVERY = LogRecovery.class.getName();
    private static final String HISTORY = HistoryGuard.class.getName();
    private static final String HEARTBEATS = Heartbeats.class.getName();
    private static final String RESOLVER = MemberResolver.class.getName();

    /// Connects the transport that Ratis creates from these parameters to the watermark and the vote floor.
    public static void setRecovery(Parameters parameters, LogRecovery recovery) {
        parameters.put(RECOVERY, recovery, LogRecovery.class);
    }

    public static void setHistoryGuard(Parameters parameters, HistoryGuard guard) {
        parameters.put(HISTORY, guard, HistoryGuard.class);
        // gRPC calls the interceptors that are added later first, so a caller is authenticated before it learns more.
        var admission = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters,
                (builder, types) -> admission.customize(builder.intercept(guard.unlessContradicted()), types));
    }

    /// Lets the transport find members at their present addresses.
    public static void setResolver(Parameters parameters, MemberResolver resolver) {
        parameters.put(RESOLVER, resolver, MemberResolver.class);
    }

    /// Shortens the time between two heartbeats to a follower.
    public interface Heartbeats {
        /// Must not block.
        Optional<Duration> maxInterval(RaftPeerId follower);
    }

    public static void setHeartbeats(Parameters parameters, Heartbeats heartbeats) {
        parameters.put(HEARTBEATS, heartbeats, Heartbeats.class);
    }

    /// Ratis makes an instance of the class of this name.
    @Override
    public String name() {
        return PromptGrpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        var recovery = Optional.ofNullable(parameters.get(RECOVERY, LogRecovery.class));
        var history = Optional.ofNullable(parameters.get(HISTORY, HistoryGuard.class));
        var resolver = Optional.ofNullable(parameters.get(RESOLVER, MemberResolver.class));
        var heartbeats = Optional.ofNullable(parameters.get(HEARTBEATS, Heartbeats.class))
                .orElse(_ -> Optional.empty());
        return new GrpcFactory(parameters) {
            @Override
            public GrpcServices newRaftServerRpc(RaftServer server) {
                return new SafeTransport(server, recovery, history, resolver, super::newRaftServerRpc);
            }

            @Override
            public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
                return new PromptAppender(server, leader, follower, recovery, heartbeats);
            }
        };
    }
}
