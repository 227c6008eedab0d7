package io.fci.api.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fci.core.state.Names;
import io.fci.core.state.PostgresSettings;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Reads the settings of a `postgresql` resource. Only the hosts can check the values. No error here quotes one.
final class PostgresSettingsReader {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_]\\w{0,62}(\\.[A-Za-z_]\\w{0,62})?");
    private static final Pattern SLOT = Pattern.compile("(?!fci_)[a-z0-9_]{1,63}");
    /// A backslash at its end would join a line with the next one.
    private static final Pattern RULE = Pattern.compile("[ \\t]*(local|host[a-z]*)[ \\t][\\t\\P{Cntrl}]*(?<!\\\\)");
    /// FCI fixes or manages these, or they could fail a promotion, or they are no settings of a server.
    private static final Set<String> RESERVED = Set.of("port", "hot_standby", "wal_log_hints",
            "fsync", "full_page_writes", "restart_after_crash", "restore_command", "recovery_min_apply_delay",
            "recovery_end_command", "promote_trigger_file", "update_process_title", "synchronous_standby_names",
            "primary_conninfo",
            "primary_slot_name", "max_slot_wal_keep_size", "wal_keep_size", "wal_retrieve_retry_interval",
            "sync_replication_slots", "synchronized_standby_slots", "data_directory", "config_file", "hba_file",
            "include", "include_dir", "include_if_exists", "role", "session_authorization");
    private static final Set<String> ON = Set.of("on", "true", "yes", "1");
    /// Encoded, a byte takes up to three, and a copy's whole goal has to fit into 64 KiB.
    private static final int MAX_BYTES = 16 << 10;
    private static final int BYTES_PER_TEXT = 4;
    private static final int MAX_SLOTS = 32;
    /// The range of `pg_basebackup`.
    private static final long MIN_CLONE_RATE = 32L << 10;
    private static final long MAX_CLONE_RATE = 1L << 30;

    private PostgresSettingsReader() {}

    static PostgresSettings read(String field, io.fci.v1.Postgresql given) {
        var settings = new PostgresSettings(new TreeMap<>(given.getParametersMap()), given.getHbaList(),
                slots(field + ".slots", given), cloneRate(field + ".clone_rate", given.getCloneRate()),
                DiscardReader.read(field + ".discard", given.getDiscardList()));
        long bytes = settings.texts().stream().mapToLong(text -> text.getBytes(UTF_8).length + BYTES_PER_TEXT).sum();
        if (bytes > MAX_BYTES) {
            throw Malformed.field(field,
                    "parameters, hba and slots take " + bytes + " bytes, more than " + (MAX_BYTES >> 10)
                            + " KiB; keep the rest in the hosts' files");
        }
        var seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        settings.parameters().forEach((name, value) -> {
            var problem = seen.add(name) ? problem(name, value.toLowerCase(Locale.ROOT), given) : "is given twice";
            if (!problem.isEmpty()) {
                throw Malformed.field(field + ".parameters", "parameter '" + Names.abbreviate(name) + "' " + problem);
            }
        });
        for (int i = 0; i < given.getHbaCount(); i++) {
            if (!RULE.matcher(given.getHba(i)).matches()) {
                throw Malformed.field(field + ".hba", "entry " + (i + 1) + " of hba is not one rule on one line,"
                        + " like 'host all all 10.0.0.0/24 scram-sha-256'");
            }
        }
        return settings;
    }

    /// Empty if there is none.
    private static String problem(String name, String value, io.fci.v1.Postgresql given) {
        if (!NAME.matcher(name).matches() || value.contains("\0")) {
            return "has an invalid name, or a NUL character in its value";
        }
        boolean logical = given.getSlotsList().stream().anyMatch(io.fci.v1.Postgresql.Slot::getLogical);
        var key = name.toLowerCase(Locale.ROOT);
        return switch (key) {
            case "synchronous_commit" ->
                value.equals("remote_apply") ? "" : "is managed by FCI; only remote_apply can be set";
            case "wal_level" -> value.equals("minimal") ? "must be replica or logical" : "";
            case "hot_standby_feedback" -> logical && !ON.contains(value) ? "must be on for logical slots" : "";
            case "ssl" -> !given.getTlsCaFile().isEmpty() && !ON.contains(value) ? "must be on for tls_ca_file" : "";
            default -> RESERVED.contains(key) || key.startsWith("recovery_target")
                    ? "is fixed or managed by FCI; leave it out"
                    : "";
        };
    }

    private static List<PostgresSettings.Slot> slots(String field, io.fci.v1.Postgresql given) {
        Numbers.within(field, "number of slots", given.getSlotsCount(), 0, MAX_SLOTS);
        var seen = new TreeSet<String>();
        for (var slot : given.getSlotsList()) {
            if (!SLOT.matcher(slot.getName()).matches() || !seen.add(slot.getName())) {
                throw Malformed.field(field, "slot '" + Names.abbreviate(slot.getName()) + "' needs a unique name of"
                        + " up to 63 lower-case letters, digits and underscores that does not begin with fci_");
            }
        }
        return given.getSlotsList().stream().map(slot -> new PostgresSettings.Slot(slot.getName(), slot.getLogical()))
                .toList();
    }

    private static long cloneRate(String field, String given) {
        long rate = given.isEmpty() ? 0 : LimitReader.bytes(field, "clone_rate", given);
        if (!given.isEmpty() && (rate < MIN_CLONE_RATE || rate > MAX_CLONE_RATE)) {
            throw Malformed.field(field, "clone_rate must be between 32K and 1G");
        }
        return rate;
    }
}
