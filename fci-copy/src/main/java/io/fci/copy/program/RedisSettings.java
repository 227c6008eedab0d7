package io.fci.copy.program;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.CopyFacts;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.FormerData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The settings of a Redis server that decide whether it keeps and accepts writes.
///
/// @param appendFile relative to the data directory, and without the parts' endings; empty unless the server appends
/// @param syncMillis after which a write is in the append-only file, even after a power failure
/// @param overridden the names of the settings that the user's file has, and FCI replaces
record RedisSettings(Optional<Path> appendFile, boolean snapshots, boolean stopsAfterFailedSave, long minReplicas,
        long syncMillis, List<String> overridden) {
    /// Without the lazy flush, a large server is silent for so long before a full synchronisation that it is killed.
    /// Without a backlog, a primary's offset would no longer count its writes.
    static final List<List<String>> FIXED = List.of(List.of("daemonize", "no"), List.of("supervised", "no"),
            List.of("replica-read-only", "yes"), List.of("replica-lazy-flush", "yes"),
            List.of("repl-backlog-ttl", "0"));
    private static final long SYNC_MILLIS = 2_000;
    /// By the kernel's default.
    private static final long WRITEBACK_MILLIS = 35_000;
    private static final int MAX_INCLUDE_DEPTH = 4;
    /// The settings that [#of] reads, and the data directory.
    static final List<String> NAMES = List.of("dir", "min-replicas-to-write", "appendonly", "appenddirname",
            "appendfilename", "save", "stop-writes-on-bgsave-error", "appendfsync", "no-appendfsync-on-rewrite");

    static RedisSettings of(Map<String, String> values, List<String> overridden) {
        var minReplicas = values.getOrDefault("min-replicas-to-write", "");
        return new RedisSettings(Optional.of(appendFile(values)).filter(_ -> "yes".equals(values.get("appendonly"))),
                !"".equals(values.get("save")), "yes".equals(values.get("stop-writes-on-bgsave-error")),
                minReplicas.isEmpty() ? 0 : Long.parseLong(minReplicas),
                "no".equals(values.get("appendfsync")) || "yes".equals(values.get("no-appendfsync-on-rewrite"))
                        ? WRITEBACK_MILLIS
                        : SYNC_MILLIS,
                overridden);
    }

    static Path appendFile(RedisClient redis) throws IOException {
        return appendFile(redis.settings(List.of("appenddirname", "appendfilename")));
    }

    private static Path appendFile(Map<String, String> values) {
        return Path.of(values.getOrDefault("appenddirname", ""), values.getOrDefault("appendfilename", ""));
    }

    static List<String> overriddenIn(String configFile) throws IOException {
        var names = new TreeSet<String>();
        collectOverridden(configFile, names, 0);
        return List.copyOf(names);
    }

    private static void collectOverridden(String file, Set<String> names, int depth) throws IOException {
        if (!file.startsWith("/") || depth > MAX_INCLUDE_DEPTH || !Files.isRegularFile(Path.of(file))) {
            return;
        }
        for (var line : DurableFile.read(Path.of(file)).lines().toList()) {
            var words = List.of(line.strip().replaceAll("[\"']", "").split("\\s+"));
            var name = words.getFirst().toLowerCase(Locale.ROOT).replace("slave", "replica");
            if (name.equals("include")) {
                collectOverridden(words.getLast(), names, depth + 1);
            } else if (name.equals("unixsocket") || name.equals("replicaof") || FIXED.stream().anyMatch(
                    fixed -> fixed.getFirst().equals(name) && !fixed.getLast().equalsIgnoreCase(words.getLast()))) {
                names.add(name);
            }
        }
    }

    /// Where replicas connect. Every copy has the same ports.
    static String replicationPort(RedisClient redis) throws IOException {
        boolean tls = redis.setting("tls-replication").equals("yes");
        var port = redis.setting(tls ? "tls-port" : "port");
        if (port.equals("0")) {
            throw new IOException(tls
                    ? "Redis replicates with TLS, but has no tls-port"
                    : "Redis has no port without TLS; set tls-replication yes");
        }
        return port;
    }

    boolean isPersistent() {
        return appendFile.isPresent() || snapshots;
    }

    CopyFacts facts(Map<String, String> info, Optional<FormerData> former, Optional<Path> unloadedDump,
            Optional<String> fullSync) {
        var faults = new TreeSet<CopyFacts.Fault>();
        var remarks = new ArrayList<String>();
        if ((appendFile.isPresent() && "err".equals(info.get("aof_last_write_status")))
                || (snapshots && stopsAfterFailedSave && "err".equals(info.get("rdb_last_bgsave_status")))) {
            faults.add(CopyFacts.Fault.CANNOT_STORE);
        }
        refusal(info).filter(_ -> RedisPositions.isPrimary(info)).ifPresent(why -> {
            faults.add(CopyFacts.Fault.REFUSES_WRITES);
            remarks.add(why);
        });
        fullSync.ifPresent(remarks::add);
        unloadedDump.ifPresent(
                dump -> remarks.add("its append-only file did not have its last data, and Redis then loads no"
                        + " snapshot; that is kept as " + dump));
        if (!overridden.isEmpty()) {
            remarks.add("FCI overrides " + String.join(", ", overridden));
        }
        // Even an append-only file may lack the last second, so only its position shows what it has.
        return new CopyFacts(
                Optional.of(isPersistent() ? FinalPosition.Persistence.AT_STOP : FinalPosition.Persistence.NONE),
                faults,
                String.join("; ", remarks), former);
    }

    private Optional<String> refusal(Map<String, String> info) {
        if (info.containsKey("min_slaves_good_slaves") && number(info, "min_slaves_good_slaves") < minReplicas) {
            return Optional.of("it has fewer replicas than min-replicas-to-write");
        }
        long limit = number(info, "maxmemory");
        // The buffers of a refused command are freed again, so a full server may show a little less than its limit.
        return Optional.of("it has reached maxmemory").filter(_ -> limit > 0
                && "noeviction".equals(info.get("maxmemory_policy"))
                && number(info, "used_memory") - number(info, "mem_not_counted_for_evict") > limit - (128 << 10));
    }

    /// Replicas count towards the limit, but not among the connected clients.
    static boolean hasMaxClients(Map<String, String> info) {
        return info.containsKey("maxclients")
                && number(info, "connected_clients") + number(info, "connected_slaves") >= number(info, "maxclients");
    }

    private static long number(Map<String, String> info, String field) {
        return Long.parseLong(info.getOrDefault(field, "0"));
    }
}
