package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.ToolRun;
import io.fci.core.state.Replicated;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Where a copy's files and programs are.
///
/// @param walLimitBytes 0: a fifth of the WAL's volume
/// @param overlay a file that includes `config` and adds the group's parameters; absent if there are none
public record PgLayout(Path data, Path bin, Path config, long walLimitBytes, Replicated.Tls tls, Path overlay) {
    static final String OVERLAY = "group.conf";
    /// Without the first, no server starts. With the other two, the directory still counts as a copy.
    private static final Map<String, Integer> REMOVAL_ORDER = Map.of("PG_VERSION", -1, "global", 1, PgData.ID_FILE, 2);
    private static final Pattern LOCATION = Pattern.compile("([0-9A-F]{1,8})/([0-9A-F]{1,8})");
    private static final Pattern VARIABLE = Pattern
            .compile("\\s*([A-Za-z_]\\w*)\\s*(?:=|\\s)\\s*(?:'((?:[^'\\\\]|\\\\.|'')*+)'|([^\\s#']+))\\s*(?:#.*)?");
    static final Duration TOOL_TIMEOUT = Duration.ofSeconds(30);

    PgLayout(Path data, Path bin, Path config, long walLimitBytes) {
        this(data, bin, config, walLimitBytes, Replicated.Tls.UNVERIFIED, config);
    }

    public static PgLayout of(List<String> arguments) {
        var config = Path.of(arguments.get(2));
        return new PgLayout(Path.of(arguments.get(0)), Path.of(arguments.get(1)), config,
                Long.parseLong(arguments.get(3)),
                arguments.size() < 6
                        ? Replicated.Tls.UNVERIFIED
                        : new Replicated.Tls(arguments.get(4), Boolean.parseBoolean(arguments.get(5))),
                config);
    }

    PgLayout withOverlay(Path file) {
        return new PgLayout(data, bin, config, walLimitBytes, tls, file);
    }

    /// FCI's own files. They are outside the data directory, which a clone or a rewind replaces.
    Path home() {
        return data.resolveSibling(data.getFileName() + ".fci");
    }

    Path wal() {
        return data.resolve("pg_wal");
    }

    /// Whether the data directory cannot be renamed, so that its entries are moved instead.
    boolean isPinned() throws IOException {
        var mounts = HostMounts.read();
        return Files.isDirectory(data) && (mounts.has(data) || mounts.has(wal()) || !Files.isWritable(data.getParent())
                || !Files.getAttribute(data, "unix:dev")
                        .equals(Files.getAttribute(data.getParent().toRealPath(), "unix:dev")));
    }

    /// For files that are renamed into the data directory.
    Path scratch() throws IOException {
        return isPinned() ? data.resolve(PgVolume.SCRATCH) : home();
    }

    /// For segments that are renamed or linked into the WAL's directory.
    Path spool() throws IOException {
        var parent = Files.isSymbolicLink(wal()) || HostMounts.read().has(wal())
                ? wal().resolve(PgVolume.SCRATCH)
                : scratch();
        // A rewind honours that prefix only below the top.
        return parent.resolve(parent.equals(home()) ? "archive" : "pgsql_tmp.archive");
    }

    /// What a rebuild replaces in the data directory, in the order in which it may be removed.
    List<Path> entries() throws IOException {
        return entriesOf(data);
    }

    List<Path> entriesOf(Path directory) throws IOException {
        var kept = isPinned()
                ? List.of("lost+found", PgVolume.SCRATCH, PgVolume.ASIDE, "fci.probe", "fci.probe.new",
                        HostMounts.read().has(wal()) ? PgVolume.WAL : "")
                : List.<String>of();
        return PgData.list(directory).stream().filter(entry -> !kept.contains(entry.getFileName().toString()))
                .sorted(Comparator.comparing(entry -> REMOVAL_ORDER.getOrDefault(entry.getFileName().toString(), 0)))
                .toList();
    }

    List<String> command(String program, List<String> arguments) {
        return Stream.concat(Stream.of(bin.resolve(program).toString()), arguments.stream()).toList();
    }

    String run(Duration timeout, String program, String... arguments) throws IOException, InterruptedException {
        return ToolRun.of(command(program, List.of(arguments)), Map.of("LC_ALL", "C"), timeout).require();
    }

    /// The value that the user's files and the group give a setting.
    String setting(String name) throws IOException, InterruptedException {
        return run(TOOL_TIMEOUT, "postgres", "-C", name, "-D",
                (Files.isDirectory(data) ? data : config.getParent()).toString(),
                "--config-file=" + (Files.exists(overlay) ? overlay : config));
    }

    /// The variables that `pg_ctlcluster` would give the server, which passes them on to its archive command.
    Map<String, String> environment() throws IOException {
        var variables = new TreeMap<>(Map.of("PGDATA", data.toString()));
        if (!config.startsWith(data)) {
            var own = config.resolveSibling("environment");
            var file = Files.notExists(own) && config.startsWith("/etc/postgresql")
                    ? Path.of("/etc/postgresql-common/environment")
                    : own;
            new String(DurableFile.read(file).getBytes(StandardCharsets.ISO_8859_1), UTF_8).lines()
                    .map(VARIABLE::matcher).filter(Matcher::matches).forEach(line -> variables.put(line.group(1),
                            line.group(2) == null ? line.group(3) : line.group(2).replaceAll("[\\\\'](.)", "$1")));
        }
        return variables;
    }

    /// The major version of the programs.
    int version() throws IOException, InterruptedException {
        var printed = run(TOOL_TIMEOUT, "postgres", "--version");
        var number = Pattern.compile("[0-9]{1,3}").matcher(printed);
        if (!number.find()) {
            throw new IOException("postgres --version printed '" + printed + "'");
        }
        return Integer.parseInt(number.group());
    }

    /// The fields of the control file, by the labels of `pg_controldata`.
    Map<String, String> control() throws IOException, InterruptedException {
        var fields = new HashMap<String, String>();
        run(TOOL_TIMEOUT, "pg_controldata", data.toString()).lines().map(line -> line.split(": *", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1].strip()));
        return fields;
    }

    /// Where the last record of a primary begins; empty unless it has shut down in order.
    OptionalLong shutdownCheckpoint() throws IOException, InterruptedException {
        var control = control();
        var location = LOCATION.matcher(control.getOrDefault("Latest checkpoint location", ""));
        return "shut down".equals(control.get("Database cluster state")) && location.matches()
                ? OptionalLong.of(Long.parseLong(location.group(1), 16) << 32 | Long.parseLong(location.group(2), 16))
                : OptionalLong.empty();
    }

    long walLimitMegabytes() throws IOException {
        return (walLimitBytes > 0
                ? walLimitBytes
                : Files.getFileStore(HostMounts.existing(wal())).getTotalSpace() / 5) >> 20;
    }

    long freeBytes() throws IOException {
        return Files.getFileStore(HostMounts.existing(data)).getUsableSpace();
    }
}
