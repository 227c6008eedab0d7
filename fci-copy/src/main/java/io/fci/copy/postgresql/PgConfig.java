package io.fci.copy.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.copy.driver.DurableFile;
import io.fci.core.state.Replicated;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/// The configuration that FCI generates for one run of the server. It includes the user's files, which stay untouched.
/// Nothing here needs to be durable, because every start writes it again. Thread-safe.
final class PgConfig {
    /// No standby has this name, so no commit returns.
    static final String NOBODY = "fci_nobody";
    static final List<String> MANAGED = List.of("synchronous_standby_names", "primary_conninfo", "primary_slot_name");
    /// By the labels of `pg_controldata`. A standby needs at least the values of its primary.
    private static final Map<String, String> LIMITS = Map.of("max_connections", "max_connections",
            "max_worker_processes",
            "max_worker_processes", "max_wal_senders", "max_wal_senders", "max_prepared_transactions",
            "max_prepared_xacts",
            "max_locks_per_transaction", "max_locks_per_xact");
    private static final String REMOTE_APPLY = "synchronous_commit=remote_apply";
    /// Each copy may need two senders for a clone, and FCI needs some for itself.
    private static final int MIN_SENDERS = 10;
    private static final int WAL_KEEP_MEGABYTES = 1_024;
    /// FCI only relocates or extends these.
    private static final List<String> EXTENDED = List.of("data_directory", "hba_file", "unix_socket_directories",
            "max_replication_slots");
    private static final List<String> FIXED = List.of("listen_addresses=*", "hot_standby=on", "wal_log_hints=on",
            "fsync=on",
            "full_page_writes=on", "restart_after_crash=off", "restore_command=",
            "recovery_target_timeline=latest", "recovery_target=", "recovery_target_lsn=", "recovery_target_name=",
            "recovery_target_time=", "recovery_target_xid=", "recovery_min_apply_delay=0", "update_process_title=on");

    /// Where it differs from what the user may expect.
    final List<String> remarks = new ArrayList<>();
    final PgUserSettings user;
    private final PgLayout layout;
    private final Path userRules;
    private final List<String> fixed;
    private final Map<String, Long> limits = new TreeMap<>();
    private final List<String> raised = new ArrayList<>();
    private Managed managed = Managed.SEALED;
    private List<String> peers = List.of();
    private boolean forcesPeerRule;
    private Optional<String> frozen = Optional.empty();
    private String rules = "";
    private Optional<String> lastUserRules = Optional.empty();
    private Optional<Path> spare = Optional.empty();

    /// The values of [#MANAGED].
    record Managed(String standbys, String upstream, String slot) {
        static final Managed SEALED = new Managed(NOBODY, "", "");

        List<String> values() {
            return List.of(standbys, upstream, slot);
        }
    }

    PgConfig(PgLayout layout) throws IOException, InterruptedException {
        this.layout = layout;
        this.user = new PgUserSettings(layout);
        this.userRules = Path.of(layout.setting("hba_file"));
        this.fixed = fixedSettings();
    }

    /// The command line overrides every file, `ALTER SYSTEM` included.
    List<String> arguments() {
        return Stream.concat(
                Stream.of("-D", layout.data().toString(), "--config_file=" + layout.home().resolve("postgresql.conf")),
                fixed.stream().map(each -> "--" + each)).toList();
    }

    private List<String> fixedSettings() throws IOException, InterruptedException {
        var settings = new ArrayList<>(FIXED);
        var control = layout.control();
        for (var name : LIMITS.keySet()) {
            long own = Long.parseLong(layout.setting(name));
            long wanted = Math.max(own, name.equals("max_wal_senders") ? MIN_SENDERS : 0);
            limits.put(name, Math.max(wanted, required(control, name)));
            if (limits.get(name) > own) {
                raised.add(name);
            }
            if (wanted < required(control, name)) {
                remarks.add(
                        name + " is " + limits.get(name) + ", not " + wanted + ", because a primary has run with that");
            }
        }
        limits.forEach((name, value) -> settings.add(name + "=" + value));
        settings.add(
                layout.setting("synchronous_commit").equals("remote_apply") ? REMOTE_APPLY : "synchronous_commit=on");
        if (layout.setting("wal_level").equals("minimal")) {
            settings.add("wal_level=replica");
        }
        var sockets = layout.setting("unix_socket_directories");
        long walLimit = layout.walLimitMegabytes();
        settings.addAll(
                List.of("data_directory=" + layout.data(),
                        "hba_file=" + layout.home().resolve("pg_hba.conf"),
                        "unix_socket_directories=" + (sockets.isEmpty() ? "" : sockets + ",") + layout.home(),
                        "max_replication_slots="
                                + (Replicated.MAX_COPIES + Long.parseLong(layout.setting("max_replication_slots"))),
                        "max_slot_wal_keep_size=" + walLimit + "MB",
                        "wal_keep_size=" + walKeepMegabytes(walLimit) + "MB"));
        return settings;
    }

    /// How much WAL the server keeps without any slot.
    static long walKeepMegabytes(long walLimitMegabytes) {
        return Math.min(WAL_KEEP_MEGABYTES, walLimitMegabytes);
    }

    boolean waitsForReplay() {
        return fixed.contains(REMOTE_APPLY);
    }

    /// The settings in the user's files that are not in force. A limit that is not raised only awaits a restart.
    List<String> overridden() {
        var values = new TreeMap<String, String>();
        fixed.stream().map(each -> each.split("=", 2)).forEach(parts -> values.put(parts[0], parts[1]));
        MANAGED.forEach(name -> values.put(name, ""));
        values.keySet().removeAll(EXTENDED);
        values.keySet().removeIf(name -> LIMITS.containsKey(name) && !raised.contains(name));
        return user.overridden(values);
    }

    private static long required(Map<String, String> control, String name) {
        return Long.parseLong(control.getOrDefault(LIMITS.get(name) + " setting", "0"));
    }

    /// Whether the primary has raised a limit beyond that of this run, which pauses the replay.
    boolean needsRestart() throws IOException, InterruptedException {
        var control = layout.control();
        return limits.entrySet().stream().anyMatch(limit -> required(control, limit.getKey()) > limit.getValue());
    }

    /// Removes what `ALTER SYSTEM` has left, also on the server from which this one was cloned.
    ///
    /// @return whether there was any
    boolean removeOverrides() throws IOException {
        var file = layout.data().resolve("postgresql.auto.conf");
        var lines = DurableFile.read(file).lines().toList();
        var kept = lines.stream()
                .filter(line -> !MANAGED.contains(line.strip().split("[\\s=]", 2)[0].toLowerCase(Locale.ROOT)))
                .toList();
        if (kept.size() < lines.size()) {
            DurableFile.write(file, String.join("\n", kept) + "\n");
        }
        return kept.size() < lines.size();
    }

    synchronized Managed managed() {
        return managed;
    }

    synchronized void write(Managed next) throws IOException {
        var text = new StringBuilder("# Written by FCI. Edit " + layout.config() + " instead.\n");
        text.append(frozen.orElse("include " + quoted(layout.config().toString()))).append('\n');
        // Each reload would log an error for a file that differs from the command line.
        fixed.stream().map(each -> each.split("=", 2))
                .forEach(parts -> text.append(parts[0]).append(" = ").append(quoted(parts[1])).append('\n'));
        for (int i = 0; i < MANAGED.size(); i++) {
            text.append(MANAGED.get(i)).append(" = ").append(quoted(next.values().get(i))).append('\n');
        }
        // The server logs each attempt, also without an upstream.
        text.append("wal_retrieve_retry_interval = ").append(next.upstream().isEmpty() ? "1s" : "50ms").append('\n');
        replace("postgresql.conf", text.toString().getBytes(UTF_8));
        managed = next;
    }

    /// A syntax error in the user's files makes the server ignore every reload, FCI's included.
    ///
    /// @param settings replace those files; empty: include them again
    synchronized void freeze(Optional<String> settings) throws IOException {
        frozen = settings;
        write(managed);
    }

    synchronized boolean isFrozen() {
        return frozen.isPresent();
    }

    static String quoted(String value) {
        return "'" + value.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    synchronized void setPeers(List<String> addresses) {
        peers = addresses;
    }

    /// The user's rules do not admit FCI, so its own rule has to come first.
    synchronized void forcePeerRule() {
        forcesPeerRule = true;
    }

    /// As without FCI, a server keeps its rules if their file is gone, and does not start without it.
    synchronized String userRules() throws IOException {
        try {
            lastUserRules = Optional.of(Files.readString(userRules, StandardCharsets.ISO_8859_1));
            return lastUserRules.get();
        } catch (NoSuchFileException | AccessDeniedException e) {
            return lastUserRules.orElseThrow(() -> e);
        }
    }

    boolean hasUserRules() {
        return Files.isReadable(userRules);
    }

    /// @return whether the rules have changed
    synchronized boolean writeRules() throws IOException {
        var local = "local postgres \"" + PgServer.USER + "\" peer\n";
        var text = new StringBuilder("# Written by FCI. Edit " + userRules + " instead.\n")
                .append(forcesPeerRule ? local : "");
        for (var peer : peers) {
            var host = peer.replace("[", "").replace("]", "");
            text.append("host replication,postgres ").append(PgPrimaryAccess.ROLE).append(' ').append(host)
                    .append(host.contains(":") ? "/128" : host.matches("[0-9.]+") ? "/32" : "")
                    .append(" scram-sha-256\n");
        }
        // The server resolves relative names against the file that has them.
        var directory = Matcher.quoteReplacement(userRules.getParent() + "/");
        text.append(userRules().replaceAll("(?m)(^\\s*include(?:_if_exists|_dir)?\\s+\"?|[\\s,]@)(?=[^/\\s\"])",
                "$1" + directory))
                .append('\n').append(local);
        if (rules.contentEquals(text)) {
            return false;
        }
        replace("pg_hba.conf", text.toString().getBytes(StandardCharsets.ISO_8859_1));
        rules = text.toString();
        return true;
    }

    private void replace(String name, byte[] content) throws IOException {
        var next = layout.home().resolve(name + ".new");
        var reserve = layout.home().resolve(name + ".reserve");
        // On a volume without a free inode, the new file takes that of the reserve.
        Files.deleteIfExists(reserve);
        Files.deleteIfExists(next);
        try {
            Files.write(next, content);
        } catch (IOException full) {
            // Commits may be waiting for this change. A short link needs no free block.
            Files.deleteIfExists(next);
            Files.createSymbolicLink(next, writeToMemory(name, content));
        }
        Files.move(next, layout.home().resolve(name), StandardCopyOption.ATOMIC_MOVE);
        try {
            Files.createFile(reserve);
        } catch (IOException full) {
            System.err.println("fci-copy: cannot reserve an inode for " + name + ": " + full);
        }
    }

    private Path writeToMemory(String name, byte[] content) throws IOException {
        if (spare.filter(Files::isDirectory).isEmpty()) {
            spare = Optional.of(Files.createTempDirectory(Path.of("/dev/shm"), "fci"));
        }
        var directory = spare.orElseThrow();
        return Files.move(Files.write(directory.resolve("new"), content), directory.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /// The server has exited.
    synchronized void discard() throws IOException {
        if (spare.isPresent()) {
            PgData.deleteTree(spare.get());
        }
    }
}
