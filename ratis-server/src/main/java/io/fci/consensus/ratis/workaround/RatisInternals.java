package io.fci.consensus.ratis.workaround;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLogIndex;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;

/// Every private member of Ratis that a workaround uses. Some are needed only during a voter change, so [#verify] checks
/// them all when a node starts.
public final class RatisInternals {
    private static final String SERVER = "impl.RaftServerImpl";
    private static final String STATE = "impl.ServerState";
    private static final String ROLE = "impl.RoleInfo";
    private static final String LEADER = "impl.LeaderStateImpl";
    private static final String VOTE = "impl.VoteContext";
    private static final String LOG_WORKER = "raftlog.segmented.SegmentedRaftLogWorker";

    private RatisInternals() {}

    enum Field {
        /// Of the division.
        START_COMPLETE(SERVER, "startComplete", AtomicBoolean.class),
        /// Of the division.
        LIFE_CYCLE(SERVER, "lifeCycle", LifeCycle.class),
        /// Of the division.
        ROLE_INFO(SERVER, "role", type(ROLE)),
        /// Of the division.
        SERVER_STATE(SERVER, "state", type(STATE)),
        /// Of the log.
        WORKER("raftlog.segmented.SegmentedRaftLog", "fileLogWorker", type(LOG_WORKER)),
        /// Of the log's worker.
        EVICTION_LIMIT(LOG_WORKER, "safeCacheEvictIndex", RaftLogIndex.class);

        private final java.lang.reflect.Field field;

        Field(String owner, String name, Class<?> expected) {
            try {
                field = type(owner).getDeclaredField(name);
            } catch (NoSuchFieldException e) {
                throw unsupported(e);
            }
            if (!expected.isAssignableFrom(field.getType())) {
                throw unsupported(new NoSuchFieldException(field + " is no " + expected.getName()));
            }
            field.setAccessible(true);
        }

        Object of(Object owner) {
            try {
                return field.get(owner);
            } catch (IllegalAccessException e) {
                throw unsupported(e);
            }
        }
    }

    enum Method {
        /// Of the role.
        START_FOLLOWER(ROLE, "startFollowerState", type(SERVER), Object.class),
        /// Of the role; returns an `Optional`.
        LEADER_STATE(ROLE, "getLeaderState"),
        /// Of the role; returns an `Optional`.
        FOLLOWER_STATE(ROLE, "getFollowerState"),
        /// Of the follower's state; true if it has had no request for the given time, and may campaign.
        IS_ELECTION_DUE("impl.FollowerState", "roleChangeChecking", TimeDuration.class),
        /// Of the division; the argument skips the pre-vote.
        CHANGE_TO_CANDIDATE(SERVER, "changeToCandidate", boolean.class),
        /// Of the leader's state.
        IN_STAGING(LEADER, "inStagingState"),
        /// Of the leader's state.
        CHECK_STAGING(LEADER, "checkStaging"),
        /// Of the leader's state.
        UPDATE_SENDERS(LEADER, "updateSenders", type("impl.RaftConfigurationImpl")),
        /// Of the division; returns a future.
        CHANGE_TO_FOLLOWER(SERVER, "changeToFollower", long.class, boolean.class, boolean.class, Object.class,
                AtomicBoolean.class),
        /// Of the server's state; returns null without a log.
        LAST_ENTRY(STATE, "getLastEntry"),
        /// Of the server's state; returns null without a vote.
        VOTED_FOR(STATE, "getVotedFor"),
        /// Of the server's state.
        GRANT_VOTE(STATE, "grantVote", RaftPeerId.class),
        /// Of the server's state.
        PERSIST_VOTE(STATE, "persistMetadata"),
        /// A constructor, which has no owner. The phase only appears in log messages.
        NEW_VOTE_CONTEXT(VOTE, "<init>", type(SERVER), type("impl.LeaderElection$Phase"), RaftPeerId.class),
        /// Of a vote context; true if this node has no valid leader.
        CHECK_LEADER(VOTE, "checkLeader");

        private final Executable code;

        Method(String owner, String name, Class<?>... parameters) {
            try {
                code = name.equals("<init>")
                        ? type(owner).getDeclaredConstructor(parameters)
                        : type(owner).getDeclaredMethod(name, parameters);
            } catch (NoSuchMethodException e) {
                throw unsupported(e);
            }
            code.setAccessible(true);
        }

        Object call(Object owner, Object... arguments) {
            try {
                return code instanceof Constructor<?> constructor
                        ? constructor.newInstance(arguments)
                        : ((java.lang.reflect.Method) code).invoke(owner, arguments);
            } catch (InvocationTargetException e) {
                throw new IllegalStateException("Ratis failed in " + code.getName(), e.getCause());
            } catch (ReflectiveOperationException e) {
                throw unsupported(e);
            }
        }
    }

    /// @throws LinkageError if this version of Ratis lacks a member
    public static void verify() {
        var _ = Field.values();
        var _ = Method.values();
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName("org.apache.ratis.server." + name, false, RaftServer.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw unsupported(e);
        }
    }

    private static LinkageError unsupported(ReflectiveOperationException cause) {
        return new LinkageError("this version of Ratis is not supported: " + cause, cause);
    }
}
