package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyFailure;
import io.fci.copy.driver.DurableFile;
import io.fci.copy.driver.ToolRun;
import io.fci.core.state.PostgresSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Has this host's PostgreSQL check a group's settings, without its running server. The errors may quote values.
record PgSettingsCheck(PgLayout layout) {
    static final int MIN_LOGICAL_VERSION = 17;
    private static final int MAX_QUOTED_LINES = 3;
    private static final String PASSPHRASE_COMMAND = "ssl_passphrase_command";

    void requireValid(PostgresSettings settings) throws CopyFailure, IOException, InterruptedException {
        if (settings.parameters().isEmpty() && settings.hba().isEmpty()) {
            return;
        }
        var directory = Files.createTempDirectory("fci");
        try {
            Files.writeString(directory.resolve("postgresql.conf"), PgConfig.lines(settings.parameters()));
            var run = postgres(List.of("-C", "port", "-D", directory.toString()));
            if (run.status() != 0) {
                throw new CopyFailure("PostgreSQL refuses the parameters: " + quote(run.errors().lines(), directory));
            }
            if (!settings.hba().isEmpty() && Files.exists(layout.data().resolve("global/pg_control")) && DurableFile
                    .read(layout.data().resolve("PG_VERSION")).strip().equals(Integer.toString(layout.version()))) {
                requireValidRules(settings.hba(), directory);
            }
        } finally {
            PgData.deleteTree(directory);
        }
    }

    /// Only a postmaster parses rules. With a control file alone, it gets past that, and its startup process fails.
    private void requireValidRules(List<String> rules, Path directory)
            throws CopyFailure, IOException, InterruptedException {
        prepare(directory, Map.of());
        var run = startWith(rules, directory);
        if (run.errors().contains("<startup>")) {
            return;
        }
        if (!startWith(List.of("local all all reject"), directory).errors().contains("<startup>")) {
            throw new IOException("PostgreSQL cannot check rules in " + directory.getParent());
        }
        throw new CopyFailure("PostgreSQL refuses the hba: "
                + quote(run.errors().lines().filter(line -> line.contains("<F0000>")), directory));
    }

    /// A reload only logs a certificate or a cipher that it cannot load, and the next start then fails.
    void requireLoadableTls(PostgresSettings settings) throws CopyFailure, IOException, InterruptedException {
        var tls = tlsOf(settings);
        var host = layout.withOverlay(layout.config());
        for (var name : List.of("ssl", PASSPHRASE_COMMAND, "ssl_cert_file", "ssl_key_file")) {
            tls.putIfAbsent(name, host.setting(name));
        }
        if (!tls.getOrDefault(PASSPHRASE_COMMAND, "").isEmpty()) {
            // It may ask a person, or depend on the server's directory.
            return;
        }
        tls.replaceAll((name, value) -> name.matches(".*_(file|dir)") && !value.isEmpty()
                ? layout.data().resolve(value).toString()
                : value);
        var directory = Files.createTempDirectory("fci");
        try {
            prepare(directory, tls);
            var errors = startWith(List.of("local all all reject"), directory).errors();
            if (!errors.contains("<startup>")) {
                throw new CopyFailure("PostgreSQL refuses the TLS settings: " + quote(errors.lines(), directory));
            }
        } finally {
            PgData.deleteTree(directory);
        }
    }

    static Map<String, String> tlsOf(PostgresSettings settings) {
        var tls = new TreeMap<>(settings.parameters());
        tls.keySet().removeIf(name -> !name.matches("ssl(_\\w+)?"));
        return tls;
    }

    private void prepare(Path directory, Map<String, String> parameters) throws IOException {
        Files.createDirectory(directory.resolve("global"));
        Files.createDirectory(directory.resolve("pg_notify"));
        for (var name : List.of("PG_VERSION", "global/pg_control")) {
            Files.copy(layout.data().resolve(name), directory.resolve(name));
        }
        Files.writeString(directory.resolve("postgresql.conf"), PgConfig.lines(parameters));
    }

    private ToolRun startWith(List<String> rules, Path directory) throws IOException, InterruptedException {
        Files.write(directory.resolve("pg_hba.conf"), rules);
        return postgres(List.of("-D", directory.toString(), "--listen_addresses=",
                "--unix_socket_directories=" + directory, "--shared_buffers=1MB", "--max_connections=10",
                "--huge_pages=off", "--fsync=off", "--log_line_prefix=<%b><%e> "));
    }

    private ToolRun postgres(List<String> arguments) throws IOException, InterruptedException {
        return ToolRun.of(layout.command("postgres", arguments), Map.of("LC_ALL", "C"), PgLayout.TOOL_TIMEOUT);
    }

    /// Without the prefixes of the log. A rule's error comes last, after any warnings.
    private static String quote(Stream<String> log, Path directory) {
        var lines = log.map(line -> line.replaceFirst("^.*?[A-Z]+:  ", "").replace(directory + "/", "")).toList();
        return String.join("; ", lines.subList(Math.max(0, lines.size() - MAX_QUOTED_LINES), lines.size()));
    }

    /// Refuses slots and TLS options that this host could not honour.
    void requireFeatures(PostgresSettings settings) throws CopyFailure, IOException, InterruptedException {
        if (layout.tls().isVerified() && !Files.isReadable(Path.of(layout.tls().caFile()))) {
            throw new CopyFailure(PgServer.USER + " cannot read " + layout.tls().caFile());
        }
        if (layout.tls().isVerified() && Files.exists(layout.config()) && !settings.parameters().containsKey("ssl")
                && layout.setting("ssl").equals("off")) {
            throw new CopyFailure("tls_ca_file needs ssl = on, in the parameters or in " + layout.config());
        }
        if (settings.hasLogicalSlots() && layout.version() < MIN_LOGICAL_VERSION) {
            throw new CopyFailure("logical slots fail over only from PostgreSQL " + MIN_LOGICAL_VERSION);
        }
        if (settings.hasLogicalSlots() && Files.exists(layout.config()) && !settings.parameters()
                .getOrDefault("wal_level", layout.setting("wal_level")).equalsIgnoreCase("logical")) {
            throw new CopyFailure("logical slots need wal_level = logical");
        }
    }
}
