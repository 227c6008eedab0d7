package io.fci.copy.program;

import io.fci.core.state.CopyStanding;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Makes a primary a sealed standby, in two round trips if a replica keeps up. The group's address is gone by then, but
/// clients of the node's own address would keep the replicas from catching up, so their writes are held back.
///
/// Other clients may run between any two commands. Nothing depends on that: the final position is read afterwards.
final class RedisDemotion {
    private static final String ALL_REPLICAS_MILLIS = "1000";
    private static final Duration ONE_REPLICA = Duration.ofSeconds(3);
    /// A replica that takes longer no longer counts as a member.
    private static final Duration ONE_REPLICA_IN_HANDOVER = Duration.ofMillis(CopyStanding.MAX_LAG_MILLIS);
    /// Redis ends the pause itself if this process dies.
    private static final String MAX_PAUSE_MILLIS = "20000";
    private static final long POLL_MILLIS = 10;
    /// An acknowledgement does not count the request for it.
    private static final long REQUEST_BYTES = 37;
    private static final Pattern REPLICA = Pattern.compile(",state=online,offset=([0-9]{1,18}),");
    /// Spares this connection and the replicas. A pause of all commands is no alternative, because it holds FCI's too.
    private static final List<String> DISCONNECT_CLIENTS = List.of("CLIENT", "KILL", "TYPE", "normal");

    private final RedisClient redis;
    private final LongSupplier monotonicNanos;

    RedisDemotion(RedisClient redis, LongSupplier monotonicNanos) {
        this.redis = redis;
        this.monotonicNanos = monotonicNanos;
    }

    /// The waits are bounded. The final position shows afterwards whether a replica has everything.
    ///
    /// @param replicas how many are connected
    void run(String replicas, BooleanSupplier handsOver) throws IOException, InterruptedException {
        // WAIT covers what the same connection has written. Both commands would block during the pause.
        var replies = sendAhead(List.of(List.of("PUBLISH", "fci", ""), List.of("WAIT", replicas, ALL_REPLICAS_MILLIS),
                List.of("CLIENT", "PAUSE", MAX_PAUSE_MILLIS, "WRITE"), List.of("INFO", "replication")));
        var info = RedisClient.fieldsOf(replies.getLast().require());
        if (!RedisPositions.isPrimary(info)) {
            throw new IOException("its server is no longer the primary");
        }
        replies.get(0).refusal().or(replies.get(1)::refusal).ifPresent(
                e -> System.err.println("fci-copy: the demotion does not wait for all replicas: " + e.getMessage()));
        var last = new ArrayList<>(List.of(RedisVerbs.FOLLOW_NOBODY));
        if (replies.get(2).refusal().orElse(null) instanceof RedisClient.Refused e) {
            System.err.println("fci-copy: the demotion continues without a pause of the writes: " + e.getMessage());
        } else {
            awaitOneReplica(info, handsOver);
            last.add(List.of("CLIENT", "UNPAUSE"));
        }
        for (var reply : sendAhead(last)) {
            reply.require();
        }
    }

    /// First disconnects the clients of a slow server. The pause does not stop their reads, and its end would run the
    /// scripts that it has held back.
    private List<RedisClient.Reply> sendAhead(List<List<String>> commands) throws IOException {
        if (!redis.answersSlowly()) {
            return redis.attempt(commands);
        }
        System.err.println("fci-copy: Redis answers slowly, so the demotion disconnects its clients");
        var replies = redis.attempt(Stream.concat(Stream.of(DISCONNECT_CLIENTS), commands.stream()).toList());
        replies.getFirst().refusal()
                .ifPresent(e -> System.err.println("fci-copy: the clients stay connected: " + e.getMessage()));
        return replies.subList(1, replies.size());
    }

    private void awaitOneReplica(Map<String, String> first, BooleanSupplier handsOver)
            throws IOException, InterruptedException {
        long began = monotonicNanos.getAsLong();
        var info = first;
        while (keepsWaiting(info, handsOver.getAsBoolean(), monotonicNanos.getAsLong() - began)) {
            Thread.sleep(POLL_MILLIS);
            info = redis.info();
        }
    }

    private static boolean keepsWaiting(Map<String, String> info, boolean handsOver, long waitedNanos) {
        return waitedNanos < (handsOver ? ONE_REPLICA_IN_HANDOVER : ONE_REPLICA).toNanos()
                && areAllBehind(info, handsOver);
    }

    /// @param expectsReplica waiting helps even if none is connected
    private static boolean areAllBehind(Map<String, String> info, boolean expectsReplica) {
        long end = Long.parseLong(info.getOrDefault("master_repl_offset", "0"));
        return info.values().stream().flatMap(value -> REPLICA.matcher(value).results())
                .mapToLong(replica -> Long.parseLong(replica.group(1))).max()
                .orElse(expectsReplica ? Long.MIN_VALUE : end) < end - REQUEST_BYTES;
    }
}
