package io.fci.copy.program;

import io.fci.copy.driver.CopyObservation;
import io.fci.copy.driver.DurableFile;
import io.fci.core.command.Command.Report;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.FinalPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/// Controls Redis over a Unix socket of its own. Redis cannot make writes wait, so it is always asynchronous.
final class RedisVerbs implements DriverVerbs {
    /// Redis has no replica without a master, so a sealed copy has one that refuses every connection.
    private static final List<String> NOBODY = List.of("127.0.0.1", "1");

    private final Path socket = Files.createTempDirectory("fci-redis").resolve("socket");
    private final RedisClient redis = new RedisClient(socket);
    private final Instant started = Files.getLastModifiedTime(socket.getParent()).toInstant();
    private final String node;
    private final LongSupplier monotonicNanos;
    private volatile String owner = "";
    private volatile Optional<Path> directory = Optional.empty();
    private volatile Optional<RedisCloneProgress> clone = Optional.empty();

    RedisVerbs(String node, LongSupplier monotonicNanos) throws IOException {
        this.monotonicNanos = monotonicNanos;
        this.node = node;
    }

    /// Without the lazy flush, a large server is silent for so long before a full synchronisation that it is killed.
    @Override
    public List<String> serverArguments() {
        return List.of("--daemonize", "no", "--supervised", "no", "--unixsocket", socket.toString(),
                "--replica-read-only", "yes", "--replica-lazy-flush", "yes",
                "--replicaof", NOBODY.getFirst(), NOBODY.getLast());
    }

    @Override
    public void open(CopyGoal goal) {
        owner = CopyObservation.ownerOf(goal) + " " + node + " ";
    }

    @Override
    public Report status() throws IOException {
        var info = redis.info();
        if ("1".equals(info.get("loading")) && !"1".equals(info.get("master_sync_in_progress"))) {
            throw new IOException("Redis is loading its data");
        }
        boolean primary = "master".equals(info.get("role"));
        var line = DurableFile.read(idFile()).strip();
        return new Report(primary, line.startsWith(owner) ? line.substring(owner.length()) : "",
                Long.parseLong(info.getOrDefault(primary ? "master_repl_offset" : "slave_repl_offset", "0")),
                "up".equals(info.get("master_link_status")), Map.of());
    }

    private Path idFile() throws IOException {
        var current = Path.of(redis.setting("dir"));
        directory = Optional.of(current);
        return current.resolve("fci.copy");
    }

    @Override
    public Optional<Path> directory() {
        return directory;
    }

    @Override
    public void adopt() throws IOException {
        DurableFile.write(idFile(), newIdLine());
    }

    private String newIdLine() {
        return owner + CopyObservation.randomId() + "\n";
    }

    @Override
    public boolean follow(Optional<CopyGoal.Follow> primary) throws IOException {
        if (primary.isEmpty()) {
            redis.call("REPLICAOF", NOBODY.getFirst(), NOBODY.getLast());
            return true;
        }
        new RedisFiles(redis).deleteTemporaryFiles(started);
        if (RedisClient.PASSWORD.isPresent() && redis.setting("masterauth").isEmpty()) {
            redis.call("CONFIG", "SET", "masterauth", RedisClient.PASSWORD.get());
        }
        redis.call("REPLICAOF", primary.get().host().replace("[", "").replace("]", ""), redis.setting("port"));
        return true;
    }

    @Override
    public void rebuild(CopyGoal.Follow primary) throws IOException, InterruptedException {
        var progress = new RedisCloneProgress(
                redis.setting("appendonly").equals("no") && !redis.setting("repl-diskless-load").equals("disabled"),
                !redis.setting("save").isEmpty());
        clone = Optional.of(progress);
        var files = new RedisFiles(redis);
        var idFile = idFile();
        // This line replaces the ID, and tells a repeat that the data is only the remains of a rebuild.
        var unfinished = "rebuilding " + owner.strip() + "\n";
        if (status().dataId().isEmpty() && !DurableFile.read(idFile).equals(unfinished)) {
            files.setDataAside();
        }
        DurableFile.write(idFile, unfinished);
        // A new history makes it ask for all the data. No address leads here meanwhile.
        redis.pipeline(RedisClient.TIMEOUT,
                List.of(List.of("REPLICAOF", "NO", "ONE"), List.of("REPLICAOF", NOBODY.getFirst(), NOBODY.getLast())));
        follow(Optional.of(primary));
        files.awaitClone(progress, monotonicNanos, idFile, newIdLine());
    }

    @Override
    public Optional<String> rebuildProblem() {
        return clone.flatMap(RedisCloneProgress::problem);
    }

    @Override
    public void promote(long term) throws IOException {
        redis.call("REPLICAOF", "NO", "ONE");
    }

    @Override
    public void demote() throws IOException, InterruptedException {
        try (var _ = RedisWritePause.afterReplicasHaveCaughtUp(redis, monotonicNanos)) {
            follow(Optional.empty());
        }
    }

    @Override
    public FinalPosition.Persistence persistence() throws IOException {
        if (redis.setting("appendonly").equals("yes")) {
            return FinalPosition.Persistence.ALWAYS;
        }
        return redis.setting("save").isEmpty() ? FinalPosition.Persistence.NONE : FinalPosition.Persistence.AT_STOP;
    }

    @Override
    public void waitFor(List<String> dataIds) throws IOException {
        throw new IOException("Redis cannot make writes wait for other copies");
    }
}
