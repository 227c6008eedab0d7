package io.fci.api.codec;

import io.fci.core.state.Names;
import io.fci.core.state.Readiness;
import io.fci.core.state.Replicated;
import io.fci.core.state.ResourceKind;
import io.fci.v1.Resource;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/// Reads a `postgresql` or `replicated` resource together with the group's `replication`.
final class ReplicationReader {
    private static final String FIELD = "spec.replication";
    private static final Pattern CLUSTER = Pattern.compile("([1-9][0-9]{0,2})/[A-Za-z0-9_][A-Za-z0-9_.-]{0,62}");
    private static final int MIN_VERSION = 15;
    private static final long MIN_WAL_LIMIT = 32L << 20;
    private static final long MIN_STANDBY_TIMEOUT = 500;
    private static final long MAX_STANDBY_TIMEOUT = 600 * Durations.SECOND;
    /// The copy's command holds the driver's and the server's arguments.
    private static final int MAX_ARGUMENTS = ProcessReader.MOST_ARGUMENTS - 3;

    private ReplicationReader() {}

    static void requireResource(String field, io.fci.v1.GroupSpec spec) {
        if (spec.hasReplication()
                && spec.getResourcesList().stream().noneMatch(each -> each.hasPostgresql() || each.hasReplicated())) {
            throw Malformed.field(field, "the group has replication, but no postgresql or replicated resource");
        }
    }

    static Replicated read(String field, Resource resource, io.fci.v1.Replication replication) {
        if (resource.getChecksCount() > 0) {
            throw Malformed.field(field + ".checks",
                    "resource '" + resource.getId() + "' is checked by its driver; leave out its checks");
        }
        var engine = resource.hasPostgresql()
                ? postgresql(field + ".postgresql", resource.getPostgresql())
                : driven(field + ".replicated", resource.getReplicated());
        if (resource.getReplicated().getDriverList().equals(Replicated.Driven.REDIS)
                && !replication.getAllowDataLoss()) {
            throw Malformed.field(FIELD + ".allow_data_loss", "Redis replicates asynchronously, so a failover may lose"
                    + " writes; accept that with allow_data_loss");
        }
        var replicated = new Replicated(engine, policy(replication));
        if (replicated.settings().hasLogicalSlots() && replication.getAllowDataLoss()) {
            throw Malformed.field(field + ".postgresql.slots", "with allow_data_loss, a subscriber could get ahead of"
                    + " the next primary and miss its changes; leave out that field or the logical slots");
        }
        return replicated;
    }

    private static Replicated.Policy policy(io.fci.v1.Replication given) {
        if (given.getDataFrom().isEmpty()) {
            throw Malformed.field(FIELD + ".data_from", "replicated data needs data_from (--data-from): the node whose"
                    + " data the others copy");
        }
        return new Replicated.Policy(ApiNames.node(FIELD + ".data_from", given.getDataFrom()),
                given.hasMinCopies()
                        ? OptionalInt.of(Numbers.within(FIELD + ".min_copies", "number of copies", given.getMinCopies(),
                                1, Replicated.MAX_COPIES))
                        : OptionalInt.empty(),
                given.hasStandbyTimeout()
                        ? Durations.millis(FIELD + ".standby_timeout", "standby timeout", given.getStandbyTimeout(),
                                MIN_STANDBY_TIMEOUT, MAX_STANDBY_TIMEOUT)
                        : Replicated.Policy.STANDBY_TIMEOUT_MILLIS,
                given.getAllowDataLoss(), given.getAllowUntestedVersion());
    }

    private static Replicated.Engine postgresql(String field, io.fci.v1.Postgresql given) {
        var cluster = CLUSTER.matcher(given.getCluster());
        if (given.getCluster().isEmpty()
                ? given.getDataDirectory().isEmpty() || given.getBinDirectory().isEmpty()
                : !cluster.matches()) {
            throw Malformed.field(field + ".cluster", "give a cluster as VERSION/NAME, like 15/main, or both"
                    + " data_directory and bin_directory");
        }
        if (cluster.matches() && Integer.parseInt(cluster.group(1)) < MIN_VERSION) {
            throw Malformed.field(field + ".cluster",
                    "PostgreSQL " + cluster.group(1) + " is not supported; use version " + MIN_VERSION + " or later");
        }
        long walLimit = given.getWalLimit().isEmpty()
                ? 0
                : LimitReader.bytes(field + ".wal_limit", "wal_limit", given.getWalLimit());
        if (!given.getWalLimit().isEmpty() && walLimit < MIN_WAL_LIMIT) {
            throw Malformed.field(field + ".wal_limit",
                    "wal_limit is too small; give at least " + LimitReader.bytes(MIN_WAL_LIMIT));
        }
        if (given.getTlsAnyHost() && given.getTlsCaFile().isEmpty()) {
            throw Malformed.field(field + ".tls_any_host", "tls_any_host needs tls_ca_file");
        }
        return new Replicated.Postgresql(given.getCluster(), path(field + ".data_directory", given.getDataDirectory()),
                path(field + ".bin_directory", given.getBinDirectory()),
                path(field + ".config_file", given.getConfigFile()),
                ProcessReader.user(field + ".user", given.getUser()).orElse("postgres"), walLimit,
                PostgresSettingsReader.read(field, given),
                new Replicated.Tls(path(field + ".tls_ca_file", given.getTlsCaFile()), given.getTlsAnyHost()));
    }

    /// These paths go into configuration files, and other paths are derived from them.
    private static String path(String field, String given) {
        ProcessReader.boundedPath(field, "the path", given);
        var path = given.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
        if (!path.isEmpty() && !path.matches("(/(?!\\.\\.?(/|$))[^/\\p{Cntrl}'\"\\\\]++)++")) {
            throw Malformed.field(field, "path '" + Names.abbreviate(given) + "' is not valid: give an absolute path"
                    + " without '..', quotes or backslashes");
        }
        return path;
    }

    private static Replicated.Engine driven(String field, io.fci.v1.Replicated given) {
        var server = ProcessReader.read(field + ".process", given.getProcess());
        if (!(server.readiness() instanceof Readiness.Started) || !server.stopCommand().isEmpty()
                || server.stopSignal() != ResourceKind.Process.SIGTERM) {
            throw Malformed.field(field + ".process",
                    "a replicated server stays in the foreground and stops on SIGTERM;"
                            + " leave out forking, sd_notify, remain_after_exit, stop_signal and stop_command");
        }
        if (given.getDriverCount() + server.command().size() > MAX_ARGUMENTS) {
            throw Malformed.field(field + ".driver",
                    "the driver and the server have more than " + MAX_ARGUMENTS + " arguments");
        }
        return new Replicated.Driven(server, given.getDriverList().equals(Replicated.Driven.REDIS)
                ? Replicated.Driven.REDIS
                : ProcessReader.command(field + ".driver", given.getDriverList()));
    }
}
