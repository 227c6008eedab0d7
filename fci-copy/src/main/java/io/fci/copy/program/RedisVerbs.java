package io.fci.copy.program;

import io.fci.copy.driver.CopyIdentity;
import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.SharedSignals;
import io.fci.core.command.Command.Report;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyPosition;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.FormerData;
import io.fci.core.state.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Controls Redis over a Unix socket of its own. Redis cannot make writes wait, so it is always asynchronous.
final class RedisVerbs implements DriverVerbs {
    static final String ID_FILE = "fci.copy";
    /// Redis has no replica without a master, so a sealed copy has one that refuses every connection.
    private static final List<String> NOBODY = List.of("127.0.0.1", "1");
    static final List<String> FOLLOW_NOBODY = List.of("REPLICAOF", NOBODY.getFirst(), NOBODY.getLast());
    private static final Pattern REPLICA = Pattern
            .compile("ip=([^,]+),port=[0-9]+,state=online,offset=([0-9]{1,18}),.*");

    private final Path socket = Files.createTempDirectory("fci-redis").resolve("socket");
    private final RedisClient redis;
    private final Instant started = Files.getLastModifiedTime(socket.getParent()).toInstant();
    private final String node;
    private final LongSupplier monotonicNanos;
    private volatile String group = "";
    private volatile Optional<RedisPositions> positions = Optional.empty();
    private volatile Optional<Path> temporaryDump = Optional.empty();
    private volatile boolean hasData;
    private volatile boolean hasFollowed;
    private volatile boolean hasPrimary;
    private volatile boolean adopts;
    /// The server has to load its dump before an adoption. A clone only sets that file aside.
    private volatile boolean conversionDeferred;
    private Optional<List<String>> overridden = Optional.empty();
    /// Of the last status.
    private volatile Map<String, String> lastInfo = Map.of();
    private final RedisBusyCheck busyCheck = new RedisBusyCheck(this::millis);
    private Optional<RedisConversion> conversion = Optional.empty();
    private Optional<Path> unloadedDump = Optional.empty();
    private volatile Optional<String> untestedVersion = Optional.empty();
    private volatile boolean connectionsExhausted;
    private volatile Optional<Path> configFile = Optional.empty();
    private volatile Optional<Path> directory = Optional.empty();
    private volatile Optional<RedisCloneProgress> clone = Optional.empty();
    private volatile RedisFullSyncs fullSyncs = new RedisFullSyncs();

    RedisVerbs(String node, LongSupplier monotonicNanos, SharedSignals signals) throws IOException {
        this.redis = new RedisClient(socket, () -> signals.requestSent = true, monotonicNanos);
        this.monotonicNanos = monotonicNanos;
        this.node = node;
    }

    @Override
    public List<String> serverArguments() {
        return Stream.concat(
                RedisSettings.FIXED.stream().flatMap(each -> Stream.of("--" + each.getFirst(), each.getLast())),
                Stream.of("--unixsocket", socket.toString(), "--replicaof", NOBODY.getFirst(), NOBODY.getLast()))
                .toList();
    }

    /// The PING that a primary sends to its replicas every ten seconds.
    @Override
    public long heartbeatBytes() {
        return "*1\r\n$4\r\nPING\r\n".length();
    }

    @Override
    public boolean savesAtExit() {
        return true;
    }

    @Override
    public boolean ignoresItsFiles() {
        return conversionDeferred;
    }

    @Override
    public void open(CopyGoal goal) {
        group = CopyIdentity.ownerOf(goal);
        hasPrimary = goal.task() instanceof CopyGoal.Follow;
        adopts = goal.adopt();
    }

    private String owner() {
        return group + " " + node + " ";
    }

    /// This line replaces the ID, and tells a repeat that the data is only the remains of a rebuild.
    private String unfinishedLine() {
        return "rebuilding " + owner().strip();
    }

    private long millis() {
        return monotonicNanos.getAsLong() / 1_000_000;
    }

    @Override
    public synchronized Report status() throws IOException {
        return busyCheck.run(this::report);
    }

    /// Takes one round trip once the server has started.
    private Report report() throws IOException {
        var readings = redis.infoAndSettings(RedisSettings.NAMES);
        var info = readings.info();
        lastInfo = info;
        if ("1".equals(info.get("loading")) && !"1".equals(info.get("master_sync_in_progress"))) {
            throw new IOException("Redis is loading its data");
        }
        untestedVersion = RedisVersion.untested(info);
        connectionsExhausted = RedisSettings.hasMaxClients(info);
        configFile = Optional.ofNullable(info.get("config_file")).filter(file -> file.startsWith("/")).map(Path::of);
        var place = Path.of(readings.settings().getOrDefault("dir", ""));
        directory = Optional.of(place);
        var line = DurableFile.read(place.resolve(ID_FILE)).strip();
        var dataId = line.startsWith(owner()) ? line.substring(owner().length()) : "";
        hasData = !dataId.isEmpty();
        var current = settings(readings.settings(), info);
        temporaryDump = Optional.of(place.resolve("temp-" + info.get("process_id") + ".rdb"));
        if (conversionDeferred && adopts) {
            positions = Optional.empty();
        }
        if (positions.isEmpty()) {
            if (conversion.isEmpty() && !line.equals(unfinishedLine())) {
                requireNewestData(info, current, place, line.split(" ", 2)[0]);
            }
            var loaded = new RedisPositions(place, group, hasData && (current.isPersistent() || conversion.isPresent()),
                    current, info);
            unloadedDump = loaded.loadedOtherData ? new RedisFiles(redis).setUnloadedDumpAside() : Optional.empty();
            positions = Optional.of(loaded);
            busyCheck.watch(info.getOrDefault("process_id", "0"));
        }
        if (conversion.isPresent()) {
            conversion.get().finish(info, millis());
            conversion = Optional.empty();
            positions.get().converted(info, settings(redis.settings(RedisSettings.NAMES), info));
            return report();
        }
        var position = positions.get().observe(info, current, !dataId.isEmpty(), millis());
        var former = dataId.isEmpty() && current.isPersistent()
                ? former(line, place, info)
                : Optional.<FormerData>empty();
        return new Report(RedisPositions.isPrimary(info), dataId, OptionalLong.of(position.term()), position.offset(),
                "up".equals(info.get("master_link_status")), followers(info),
                current.facts(info, former, unloadedDump.filter(Files::exists),
                        fullSyncs.observe(info, place, millis())));
    }

    /// @param writer the group that has last used the data
    private void requireNewestData(Map<String, String> info, RedisSettings current, Path place, String writer)
            throws IOException {
        var recorded = RedisPositionFile.parse(DurableFile.read(place.resolve(RedisPositionFile.NAME)), writer);
        var needed = RedisConversion.needed(redis, current, recorded, hasData);
        boolean isNew = Files.notExists(place.resolve(ID_FILE));
        conversionDeferred = needed.isPresent() && isNew && !adopts;
        if (needed.isPresent() && !conversionDeferred) {
            if (RedisFiles.hasKeys(info) || new RedisUnloadedFiles(redis).areAtRisk()) {
                // It may be a backup that somebody has put there.
                new RedisFiles(redis).keepLoadedFiles();
            }
            conversion = needed;
            throw needed.get().restart();
        } else if (!isNew && !hasPrimary && current.isPersistent() && !RedisFiles.hasKeys(info)
                && recorded.checkedAgainst(AppendOnlyEnd.of(place, current))
                        .loaded(info, RedisPositionFile.inventedId(info)).term() == 0) {
            // Without a primary, the group could begin again with this empty copy.
            new RedisUnloadedFiles(redis).requireNone(recorded.hadKeys());
        }
    }

    private RedisSettings settings(Map<String, String> values, Map<String, String> info) throws IOException {
        if (overridden.isEmpty()) {
            overridden = Optional.of(RedisSettings.overriddenIn(info.getOrDefault("config_file", "")));
        }
        return RedisSettings.of(values, overridden.get());
    }

    private static Map<String, Long> followers(Map<String, String> info) {
        return info.values().stream().map(REPLICA::matcher).filter(Matcher::matches)
                .collect(Collectors.toMap(each -> each.group(1), each -> Long.parseLong(each.group(2)), Math::max));
    }

    /// @param line of the ID file, which is not this copy's
    private Optional<FormerData> former(String line, Path place, Map<String, String> info) throws IOException {
        var words = line.split(" ", -1);
        if (Files.notExists(place.resolve(ID_FILE)) || words[0].equals("rebuilding") || !RedisFiles.hasKeys(info)) {
            return Optional.empty();
        }
        if (words.length != 3) {
            // The file is damaged, so no source provably contains this data.
            return Optional.of(new FormerData("", CopyPosition.UNKNOWN, List.of()));
        }
        var file = RedisPositionFile.parse(DurableFile.read(place.resolve(RedisPositionFile.NAME)), words[0]);
        return Optional.of(
                new FormerData(Names.abbreviate(words[0]), positions.orElseThrow().locateIn(file, info), List.of()));
    }

    private Path idFile() throws IOException {
        var current = Path.of(redis.setting("dir"));
        directory = Optional.of(current);
        return current.resolve(ID_FILE);
    }

    @Override
    public Optional<Path> directory() {
        return directory;
    }

    @Override
    public Optional<String> untestedVersion() {
        return untestedVersion;
    }

    @Override
    public boolean connectionsExhausted() {
        return connectionsExhausted;
    }

    @Override
    public boolean answersSlowly() {
        return redis.answersSlowly();
    }

    @Override
    public Optional<Path> configFile() {
        return configFile;
    }

    @Override
    public void adopt() throws IOException {
        var info = redis.info();
        if (Files.notExists(idFile()) && !RedisFiles.hasKeys(info)
                && RedisSettings.of(redis.settings(RedisSettings.NAMES), List.of()).isPersistent()) {
            new RedisUnloadedFiles(redis).requireNone(false);
        }
        DurableFile.write(idFile(), newIdLine());
    }

    private String newIdLine() {
        return owner() + CopyIdentity.randomId() + "\n";
    }

    @Override
    public boolean follow(Optional<CopyGoal.Follow> primary) throws IOException {
        if (primary.isEmpty()) {
            redis.pipeline(List.of(FOLLOW_NOBODY));
            fullSyncs = new RedisFullSyncs();
            return true;
        }
        var port = RedisSettings.replicationPort(redis);
        var files = new RedisFiles(redis);
        files.deleteTemporaryFiles(started);
        var report = status();
        var info = redis.info();
        if (!hasFollowed && !report.dataId().isEmpty() && report.term().equals(OptionalLong.of(0))
                && (RedisFiles.hasKeys(info) || new RedisUnloadedFiles(redis).areAtRisk())
                && !report.facts().persistence().equals(Optional.of(FinalPosition.Persistence.NONE))) {
            files.keepLoadedFiles();
        }
        hasFollowed = true;
        positions.orElseThrow().expect(info.getOrDefault("master_replid", ""), primary.get().term(),
                primary.get().fork().offset());
        if (redis.password().isPresent() && redis.setting("masterauth").isEmpty()) {
            redis.call("CONFIG", "SET", "masterauth", redis.password().orElseThrow());
        }
        redis.call("REPLICAOF", primary.get().host().replace("[", "").replace("]", ""), port);
        fullSyncs = new RedisFullSyncs();
        return true;
    }

    @Override
    public void rebuild(CopyGoal.Follow primary) throws IOException, InterruptedException {
        // Nothing is given up for a clone that cannot connect.
        RedisSettings.replicationPort(redis);
        var progress = new RedisCloneProgress(
                redis.setting("appendonly").equals("no") && !redis.setting("repl-diskless-load").equals("disabled"),
                !redis.setting("save").isEmpty());
        clone = Optional.of(progress);
        var files = new RedisFiles(redis);
        var idFile = idFile();
        var unfinished = unfinishedLine() + "\n";
        if (status().dataId().isEmpty() && !DurableFile.read(idFile).equals(unfinished)) {
            files.setDataAside();
        }
        DurableFile.write(idFile, unfinished);
        conversionDeferred = false;
        // A new history makes it ask for all the data. No address leads here meanwhile.
        positions.orElseThrow().expectNothing();
        redis.pipeline(List.of(List.of("REPLICAOF", "NO", "ONE"), FOLLOW_NOBODY));
        follow(Optional.of(primary));
        files.awaitClone(progress, monotonicNanos, () -> {
            status();
            positions.orElseThrow().store();
            DurableFile.write(idFile, newIdLine());
        });
    }

    @Override
    public Optional<String> rebuildProblem() {
        return clone.flatMap(RedisCloneProgress::problem);
    }

    /// Synchronized, so that no other status comes between its two round trips.
    @Override
    public synchronized void promote(long term) throws IOException {
        // This records the ID of the last primary, if the server has only just adopted it.
        status();
        positions.orElseThrow().expect(lastInfo.getOrDefault("master_replid", ""), term, 0);
        redis.call("REPLICAOF", "NO", "ONE");
    }

    @Override
    public void waitWhileBusy(boolean waits) {
        redis.waitWhileBusy(Optional.of(busyCheck).filter(_ -> waits));
    }

    @Override
    public synchronized void demote(BooleanSupplier handsOver) throws IOException, InterruptedException {
        busyCheck.run(() -> {
            new RedisDemotion(redis, monotonicNanos).run(lastInfo.getOrDefault("connected_slaves", "0"), handsOver);
            return true;
        });
        fullSyncs = new RedisFullSyncs();
    }

    @Override
    public long savedBytes() {
        return temporaryDump.map(file -> file.toFile().length()).orElse(0L);
    }

    @Override
    public void stopped() throws InterruptedException {
        try {
            if (positions.isPresent() && hasData) {
                positions.get().store();
            }
        } catch (IOException e) {
            System.err.println("fci-copy: cannot record the position: " + e);
        }
    }

    @Override
    public Optional<String> startFailed(List<String> command) throws InterruptedException {
        try {
            var place = RedisTailRepair.run(command, socket, owner());
            return conversion.map(RedisConversion::failure).or(() -> place.flatMap(OutsideRedis::describe));
        } catch (IOException e) {
            System.err.println("fci-copy: cannot check the append-only file: " + e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public void waitFor(List<String> dataIds) throws IOException {
        throw new IOException("Redis cannot make writes wait for other copies");
    }
}
