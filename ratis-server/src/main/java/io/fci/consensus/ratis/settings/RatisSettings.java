package io.fci.consensus.ratis.settings;

import io.fci.config.NodeConfig;
import io.fci.consensus.ratis.workaround.Admission;
import io.fci.consensus.ratis.workaround.NoVotes;
import io.fci.consensus.ratis.workaround.PromptGrpc;
import io.fci.transport.PeerNetwork;
import java.io.File;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// What Ratis is told. Always through its constants: it ignores a misspelt key without a word.
public final class RatisSettings {
    /// Upper bound of one entry; the leader's appender takes no larger one.
    static final int MAX_ENTRY_BYTES = 512 * 1024;

    /// On the disk of the log, for a replica to start.
    public static final String LEAST_FREE = "100MB";

    /// Entries after which a snapshot is taken at the latest: replaying so many small entries takes a few seconds.
    public static final int SNAPSHOT_EVERY = 10_000;

    private static final int SNAPSHOTS_KEPT = 2;

    private RatisSettings() {}

    public static RaftProperties properties(NodeConfig config, Timing timing, int snapshotEvery) {
        var p = new RaftProperties();
        storage(p, config.data());
        listenOn(p, config.address(), config.ports().raft());
        transport(p);
        elections(p, timing);
        log(p);
        snapshots(p, snapshotEvery);
        bounds(p);
        return p;
    }

    public static Parameters parameters(PeerNetwork network, boolean voter) {
        var parameters = new Parameters();
        var admission = new Admission(network);
        GrpcConfigKeys.Server.setServicesCustomizer(parameters, voter
                ? admission
                : (builder, types) -> new NoVotes().customize(admission.customize(builder, types), types));
        network.credentials().ifPresent(each -> GrpcConfigKeys.TLS.setConf(parameters,
                GrpcTlsConfig.newBuilder().setKeyManager(each.keys()).setTrustManager(each.trust()).setMutualTls(true)
                        .setProtocols("TLSv1.3").build()));
        return parameters;
    }

    /// By default both lie under /tmp.
    private static void storage(RaftProperties p, Path data) {
        RaftServerConfigKeys.setStorageDir(p, List.<File>of(raftDirectory(data).toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(p, data.resolve("removed").toFile());
        RaftServerConfigKeys.setStorageFreeSpaceMin(p, SizeInBytes.valueOf(LEAST_FREE));
    }

    public static Path raftDirectory(Path data) {
        return data.resolve("raft");
    }

    /// By default it listens on every interface. Client and admin protocols share the port.
    public static void listenOn(RaftProperties p, InetAddress address, int port) {
        var host = address.getHostAddress();
        GrpcConfigKeys.Server.setHost(p, host);
        GrpcConfigKeys.Server.setPort(p, port);
        GrpcConfigKeys.Client.setHost(p, host);
        GrpcConfigKeys.Client.setPort(p, port);
        GrpcConfigKeys.Admin.setHost(p, host);
        GrpcConfigKeys.Admin.setPort(p, port);
    }

    private static void transport(RaftProperties p) {
        // By default signs of life go over a connection of their own: they were answered, and the log did not arrive.
        GrpcConfigKeys.Server.setHeartbeatChannel(p, false);
        GrpcConfigKeys.Server.setLogMessageBatchDuration(p, TimeDuration.valueOf(30, TimeUnit.SECONDS));
        GrpcConfigKeys.setMessageSizeMax(p, SizeInBytes.valueOf("8MB"));
        // A transfer starts over unless all outstanding chunks are acknowledged within 3 s. This needs 3 Mbit/s.
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(p, SizeInBytes.valueOf("256KB"));
        GrpcConfigKeys.Server.setInstallSnapshotRequestElementLimit(p, 4);
    }

    private static void elections(RaftProperties p, Timing timing) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, ratis(timing.electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, ratis(timing.electionMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(p, ratis(timing.firstMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(p, ratis(timing.firstMax()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(p, ratis(timing.request()));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(p, ratis(timing.stepDown()));
        RaftServerConfigKeys.LeaderElection.setPreVote(p, true);
        // By default Ratis closes the replica after a pause of a minute, which suspended groups can survive.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(1, TimeUnit.DAYS));
        RaftServerConfigKeys.setStagingTimeout(p, ratis(timing.staging()));
    }

    private static void log(RaftProperties p) {
        RaftServerConfigKeys.Log.setSegmentSizeMax(p, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.setPreallocatedSize(p, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.setWriteBufferSize(p, SizeInBytes.valueOf("1MB"));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(p, 2);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(p, SizeInBytes.valueOf("8MB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(p, SizeInBytes.valueOf(MAX_ENTRY_BYTES));
        // By default a peer that is down is tried every five seconds, and after 40 minutes without any pause.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,10, 250ms," + Integer.MAX_VALUE);
        // By default each commit is followed by an entry that records it, for which the next one waits. CommitRecord does it later.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        RaftConfigKeys.Rpc.setType(p, new PromptGrpc());
        // By default requests are a millisecond apart, to gather entries. GroupCommit has gathered them already.
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(p, TimeDuration.ZERO);
        // A damaged log must not start: anything milder drops acknowledged entries.
        RaftServerConfigKeys.Log.setCorruptionPolicy(p, CorruptionPolicy.EXCEPTION);
        // Acknowledging before fsync is losing.
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(p, false);
        // By default a request that begins like one that is still on its way to the disk is acknowledged and not looked at. After a broken
        // connection it has more entries than that one: the leader counted them for the majority, and they were nowhere.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
        // A peer that is down for good must not hold the log for ever; it gets a snapshot.
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
    }

    private static void snapshots(RaftProperties p, int snapshotEvery) {
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(p, snapshotEvery);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(p, SNAPSHOTS_KEPT);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, true);
    }

    /// The daemon has one entry in flight, so one thread is enough; by default there is one per request, unbounded.
    private static void bounds(RaftProperties p) {
        RaftServerConfigKeys.ThreadPool.setClientCached(p, false);
        RaftServerConfigKeys.ThreadPool.setClientSize(p, 1);
        RaftServerConfigKeys.Read.setLeaderLeaseEnabled(p, false);
        // Entries that wait for the disk; the default is 64 MB.
        RaftServerConfigKeys.Log.setQueueByteLimit(p, SizeInBytes.valueOf("8MB"));
        // The cache of replies has no size limit and is never read, because no call id is used twice.
        RaftServerConfigKeys.RetryCache.setExpiryTime(p, TimeDuration.valueOf(2, TimeUnit.SECONDS));
    }

    private static TimeDuration ratis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
