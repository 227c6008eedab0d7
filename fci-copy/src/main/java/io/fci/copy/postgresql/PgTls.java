package io.fci.copy.postgresql;

import io.fci.copy.driver.ToolRun;
import io.fci.core.replication.CopyGoal;
import io.fci.core.state.CopyPosition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Verified TLS between copies.
final class PgTls {
    /// The status of `pg_isready`, also after a failed handshake.
    private static final int NO_RESPONSE = 2;

    private PgTls() {}

    /// For a connection string.
    static String options(PgLayout layout) {
        var tls = layout.tls();
        return tls.isVerified()
                ? " sslmode=verify-" + (tls.anyHost() ? "ca" : "full") + " sslrootcert='" + tls.caFile() + "'"
                : "";
    }

    /// Why the other copies would refuse this host's running server. They would otherwise find out after a failover.
    static Optional<String> refusal(PgLayout layout, String address, int port)
            throws IOException, InterruptedException {
        if (!layout.tls().isVerified() || address.isEmpty()) {
            return Optional.empty();
        }
        var verified = new PgPrimaryAccess(layout, new CopyGoal.Follow(address, port, 0, 0, CopyPosition.UNKNOWN), "")
                .forTools();
        // The repetition rules out a server that was only slow.
        if (responds(layout, verified) || !responds(layout, verified + " sslmode=disable")
                || responds(layout, verified)) {
            return Optional.empty();
        }
        return Optional.of("its server has no valid certificate" + (layout.tls().anyHost() ? "" : " for " + address)
                + " from a CA in " + layout.tls().caFile());
    }

    private static boolean responds(PgLayout layout, String connection) throws IOException, InterruptedException {
        return ToolRun
                .of(layout.command("pg_isready", List.of("--dbname", connection)), Map.of(), PgLayout.TOOL_TIMEOUT)
                .status() < NO_RESPONSE;
    }
}
