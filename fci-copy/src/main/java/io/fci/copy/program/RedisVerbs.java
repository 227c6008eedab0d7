package io.fci.copy.program;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.CopyObservation;
import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.LocalConnection;
import io.fci.core.command.Command.Report;
import io.fci.core.replication.CopyGoal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Controls Redis over a Unix socket of its own. Redis cannot make writes wait, so it is always asynchronous.
final class RedisVerbs implements DriverVerbs {
    /// Redis has no replica without a master, so a sealed copy has one that refuses every connection.
    private static final List<String> NOBODY = List.of("127.0.0.1", "1");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SAVE_TIMEOUT = Duration.ofHours(1);
    private static final long POLL_MILLIS = 50;
    /// As long as Redis itself waits after a failed snapshot.
    private static final long SAVE_RETRY_MILLIS = 5_000;
    private static final String DRAIN_MILLIS = "1000";
    /// The variable of `redis-cli`.
    private static final Optional<String> PASSWORD = Optional.ofNullable(System.getenv("REDISCLI_AUTH"));

    private final Path socket = Files.createTempDirectory("fci-redis").resolve("socket");
    private final String node;
    private volatile String owner = "";
    private volatile Optional<String> rebuildProblem = Optional.empty();

    RedisVerbs(String node) throws IOException {
        this.node = node;
    }

    @Override
    public List<String> serverArguments() {
        return List.of("--daemonize", "no", "--supervised", "no", "--unixsocket", socket.toString(),
                "--replica-read-only", "yes",
                "--replicaof", NOBODY.getFirst(), NOBODY.getLast());
    }

    @Override
    public void open(CopyGoal goal) {
        owner = CopyObservation.ownerOf(goal) + " " + node + " ";
    }

    @Override
    public Report status() throws IOException {
        var info = info();
        if ("1".equals(info.get("loading")) && !"1".equals(info.get("master_sync_in_progress"))) {
            throw new IOException("Redis is loading its data");
        }
        boolean primary = "master".equals(info.get("role"));
        var line = DurableFile.read(idFile()).strip();
        return new Report(primary, line.startsWith(owner) ? line.substring(owner.length()) : "",
                Long.parseLong(info.getOrDefault(primary ? "master_repl_offset" : "slave_repl_offset", "0")),
                "up".equals(info.get("master_link_status")), Map.of());
    }

    private Map<String, String> info() throws IOException {
        var fields = new HashMap<String, String>();
        call(TIMEOUT, "INFO").lines().map(line -> line.split(":", 2)).filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    private String setting(String name) throws IOException {
        return call(TIMEOUT, "CONFIG", "GET", name);
    }

    private Path dumpFile() throws IOException {
        return Path.of(setting("dir"), setting("dbfilename"));
    }

    private Path idFile() throws IOException {
        return Path.of(setting("dir"), "fci.copy");
    }

    @Override
    public void adopt() throws IOException {
        DurableFile.write(idFile(), owner + CopyObservation.randomId() + "\n");
    }

    @Override
    public boolean follow(Optional<CopyGoal.Follow> primary) throws IOException {
        if (primary.isEmpty()) {
            call(TIMEOUT, "REPLICAOF", NOBODY.getFirst(), NOBODY.getLast());
            return true;
        }
        if (PASSWORD.isPresent() && setting("masterauth").isEmpty()) {
            call(TIMEOUT, "CONFIG", "SET", "masterauth", PASSWORD.get());
        }
        call(TIMEOUT, "REPLICAOF", primary.get().host().replace("[", "").replace("]", ""), setting("port"));
        return true;
    }

    @Override
    public void rebuild(CopyGoal.Follow primary) throws IOException, InterruptedException {
        rebuildProblem = Optional.empty();
        // This line replaces the ID, and tells a repeat that the data is only the remains of a rebuild.
        var unfinished = "rebuilding " + owner.strip() + "\n";
        if (status().dataId().isEmpty() && !DurableFile.read(idFile()).equals(unfinished)) {
            setDataAside();
        }
        DurableFile.write(idFile(), unfinished);
        // A diskless load leaves the old dump in place, and a restart would load it.
        boolean keepsOldDump = setting("appendonly").equals("no") && !setting("repl-diskless-load").equals("disabled");
        boolean takesSnapshots = !setting("save").isEmpty();
        if (keepsOldDump && !takesSnapshots) {
            DurableFile.delete(dumpFile());
        }
        // A new history makes it ask for all the data. No address leads here meanwhile.
        calls(TIMEOUT,
                List.of(List.of("REPLICAOF", "NO", "ONE"), List.of("REPLICAOF", NOBODY.getFirst(), NOBODY.getLast())));
        follow(Optional.of(primary));
        awaitFilesWritten();
        while (keepsOldDump && takesSnapshots && !saveInBackground()) {
            rebuildProblem = Optional.of("Redis cannot write its dump; see the server's log");
            Thread.sleep(SAVE_RETRY_MILLIS);
            awaitFilesWritten();
        }
        adopt();
    }

    @Override
    public Optional<String> rebuildProblem() {
        return rebuildProblem;
    }

    /// `SAVE` would stop the stream, and the primary would drop a large copy meanwhile.
    private boolean saveInBackground() throws IOException, InterruptedException {
        try {
            call(SAVE_TIMEOUT, "BGSAVE");
        } catch (IOException e) {
            // A snapshot that Redis has just begun by itself serves as well.
            if (!isWritingFiles(info())) {
                throw e;
            }
        }
        return "ok".equals(awaitFilesWritten().get("rdb_last_bgsave_status"));
    }

    /// The link is up before Redis has rewritten its append-only file with the primary's data.
    private Map<String, String> awaitFilesWritten() throws IOException, InterruptedException {
        var info = info();
        while (!"up".equals(info.get("master_link_status")) || isWritingFiles(info)) {
            if ("err".equals(info.get("aof_last_bgrewrite_status"))) {
                rebuildProblem = Optional.of("Redis cannot write its append-only file; see the server's log");
            }
            Thread.sleep(POLL_MILLIS);
            info = info();
        }
        return info;
    }

    /// Redis schedules the rewrite again if it fails.
    private static boolean isWritingFiles(Map<String, String> info) {
        return Stream.of("aof_rewrite_in_progress", "aof_rewrite_scheduled", "rdb_bgsave_in_progress")
                .anyMatch(field -> "1".equals(info.get(field)));
    }

    /// Also a dump that the server has not loaded, as with `appendonly`: `SAVE` and the synchronisation replace it.
    private void setDataAside() throws IOException {
        var info = info();
        boolean hasKeys = info.keySet().stream().anyMatch(name -> name.matches("db[0-9]+"));
        var dump = dumpFile();
        if (Files.exists(dump) && (!hasKeys || !"0".equals(info.get("aof_enabled")))) {
            DurableFile.sync(Files.move(dump, freeNameBeside(dump)).getParent());
        }
        if (hasKeys) {
            call(SAVE_TIMEOUT, "SAVE");
            DurableFile.sync(Files.createLink(freeNameBeside(dump), dump).getParent());
        }
    }

    private static Path freeNameBeside(Path dump) {
        var aside = Path.of(dump + ".before-fci");
        for (int number = 2; Files.exists(aside); number++) {
            aside = Path.of(dump + ".before-fci." + number);
        }
        return aside;
    }

    @Override
    public void promote(long term) throws IOException {
        call(TIMEOUT, "REPLICAOF", "NO", "ONE");
    }

    /// The address is gone by now, so a planned move loses nothing once the replicas have caught up.
    @Override
    public void demote() throws IOException {
        var info = info();
        if ("master".equals(info.get("role"))) {
            // WAIT covers what the same connection has written.
            calls(TIMEOUT, List.of(List.of("PUBLISH", "fci", ""),
                    List.of("WAIT", info.getOrDefault("connected_slaves", "0"), DRAIN_MILLIS)));
        }
        follow(Optional.empty());
    }

    @Override
    public void waitFor(List<String> dataIds) throws IOException {
        throw new IOException("Redis cannot make writes wait for other copies");
    }

    private String call(Duration timeout, String... command) throws IOException {
        return calls(timeout, List.of(List.of(command)));
    }

    /// @return the last value of the last reply
    private String calls(Duration timeout, List<List<String>> commands) throws IOException {
        try (var connection = new LocalConnection(socket, timeout)) {
            var reply = "";
            for (var command : Stream.concat(PASSWORD.map(each -> List.of("AUTH", each)).stream(), commands.stream())
                    .toList()) {
                var request = new StringBuilder("*" + command.size() + "\r\n");
                command.forEach(word -> request.append('$').append(word.getBytes(UTF_8).length).append("\r\n")
                        .append(word).append("\r\n"));
                connection.write(request.toString().getBytes(UTF_8));
                reply = read(connection);
            }
            return reply;
        }
    }

    private static String read(LocalConnection connection) throws IOException {
        var line = connection.readLine();
        if (line.startsWith("-") || line.isEmpty()) {
            throw new IOException("Redis: " + line
                    + (line.startsWith("-NOAUTH") ? " Set REDISCLI_AUTH in the server's environment." : ""));
        }
        if (line.startsWith("$") && !line.equals("$-1")) {
            var value = new String(connection.read(Integer.parseInt(line.substring(1))), UTF_8);
            connection.readLine();
            return value;
        }
        var last = line.substring(1);
        for (int left = line.startsWith("*") ? Integer.parseInt(last) : 0; left > 0; left--) {
            last = read(connection);
        }
        return last;
    }
}
