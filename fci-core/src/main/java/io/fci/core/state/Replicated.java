package io.fci.core.state;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;

/// A service that keeps a copy of its data on each possible node. Each copy runs in a child of the group; this resource
/// stands for the primary role, so its start promotes a copy and its stop demotes it.
public record Replicated(Engine engine, Policy policy) implements ResourceKind {
    /// Every commit waits for all copies.
    public static final int MAX_COPIES = 7;
    /// A larger cluster has to name the nodes that get a copy.
    public static final int MAX_DEFAULT_COPIES = 3;
    /// Installed with the daemon.
    public static final String PROGRAM = "fci-copy";

    /// @param dataFrom the node whose data is adopted, once
    /// @param minCopies empty: 2, or 1 with fewer than three copies
    /// @param standbyTimeoutMillis a copy that holds up a commit for this long is dropped
    /// @param asynchronous commits wait for no other copy, so a failover may lose some
    /// @param allowsUntestedVersion the adoption accepts a major version that FCI was never tested with
    public record Policy(NodeName dataFrom, OptionalInt minCopies, long standbyTimeoutMillis, boolean asynchronous,
            boolean allowsUntestedVersion) {
        public static final long STANDBY_TIMEOUT_MILLIS = 2_000;

        public Policy(NodeName dataFrom, OptionalInt minCopies, long standbyTimeoutMillis, boolean asynchronous) {
            this(dataFrom, minCopies, standbyTimeoutMillis, asynchronous, false);
        }
    }

    /// The software, as far as it takes to run a copy. No rule depends on which one it is.
    public sealed interface Engine {
        /// The process that runs one copy.
        Process copy();

        /// Equal for two definitions that use the same data.
        String identity();
    }

    /// @param cluster "15/main" in Debian's layout, which gives the defaults of the three paths; empty otherwise
    /// @param walLimitBytes 0: a fifth of the volume
    public record Postgresql(String cluster, String dataDirectory, String binDirectory, String configFile, String user,
            long walLimitBytes, PostgresSettings settings, Tls tls) implements Engine {
        public Postgresql(String cluster, String dataDirectory, String binDirectory, String configFile, String user,
                long walLimitBytes) {
            this(cluster, dataDirectory, binDirectory, configFile, user, walLimitBytes, PostgresSettings.NONE,
                    Tls.UNVERIFIED);
        }

        @Override
        public Process copy() {
            var bin = binDirectory.isEmpty()
                    ? "/usr/lib/postgresql/" + cluster.replaceFirst("/.*", "/bin")
                    : binDirectory;
            var config = (cluster.isEmpty() ? identity() : "/etc/postgresql/" + cluster) + "/postgresql.conf";
            var command = Stream.of(PROGRAM, "postgresql", identity(), bin, configFile.isEmpty() ? config : configFile,
                    Long.toString(walLimitBytes));
            return new Process(Stream.concat(command, tls.arguments()).toList(), Sorted.empty(), Optional.of(user),
                    Optional.empty(), Process.SIGTERM);
        }

        @Override
        public String identity() {
            return dataDirectory.isEmpty() ? "/var/lib/postgresql/" + cluster : dataDirectory;
        }
    }

    /// How copies check each other's certificates. It is part of their command, so a change goes node by node.
///
/// @param caFile empty: they check nothing
    public record Tls(String caFile, boolean anyHost) {
        public static final Tls UNVERIFIED = new Tls("", false);

        public boolean isVerified() {
            return !caFile.isEmpty();
        }

        Stream<String> arguments() {
            return isVerified() ? Stream.of(caFile, Boolean.toString(anyHost)) : Stream.empty();
        }
    }

    /// A server that a driver program controls.
    public record Driven(Process server, List<String> driver) implements Engine {
        /// Names the driver that is installed with the daemon.
        public static final List<String> REDIS = List.of("redis");

        public Driven {
            driver = List.copyOf(driver);
        }

        @Override
        public Process copy() {
            var command = Stream
                    .of(List.of(PROGRAM, "program", Integer.toString(driver.size())), driver, server.command())
                    .flatMap(List::stream).toList();
            return new Process(command, server.environment(), server.user(), server.workingDirectory(), Process.SIGTERM,
                    List.of(), new Readiness.Started(), server.provision());
        }

        @Override
        public String identity() {
            return "";
        }
    }

    public PostgresSettings settings() {
        return engine instanceof Postgresql postgresql ? postgresql.settings() : PostgresSettings.NONE;
    }

    public Tls tls() {
        return engine instanceof Postgresql postgresql ? postgresql.tls() : Tls.UNVERIFIED;
    }

    /// Whether the user's own program controls the server.
    public boolean hasDriverProgram() {
        return engine instanceof Driven driven && !driven.driver().equals(Driven.REDIS);
    }

    @Override
    public String type() {
        return engine instanceof Postgresql ? "postgresql" : "replicated";
    }
}
