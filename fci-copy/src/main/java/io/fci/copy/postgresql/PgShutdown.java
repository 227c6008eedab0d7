package io.fci.copy.postgresql;

import io.fci.core.state.CopyPosition;
import io.fci.core.state.FinalPosition;
import io.fci.core.state.PostgresSettings;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;

/// Waits for a server that was told to shut down, and ends the archiver and the slot clients that hold it up.
final class PgShutdown {
    /// A quick shutdown finishes within this time.
    private static final long HURRY_MILLIS = 200;

    private final PgLayout layout;
    private final PgServer server;
    private final OptionalLong endingTerm;
    private long hurriedAfterMillis;

    /// @param endingTerm of an asynchronous primary, which reports its final position
    PgShutdown(PgLayout layout, PgServer server, OptionalLong endingTerm) {
        this.layout = layout;
        this.server = server;
        this.endingTerm = endingTerm;
    }

    /// @return whether the server has exited, or was killed at the time limit
    boolean advance(long elapsedMillis, long limitMillis, PostgresSettings settings)
            throws IOException, InterruptedException {
        if (!server.process.isAlive() || elapsedMillis >= limitMillis) {
            server.kill();
            return true;
        }
        if (elapsedMillis - hurriedAfterMillis >= HURRY_MILLIS) {
            hurriedAfterMillis = elapsedMillis;
            hurry(settings);
        }
        return false;
    }

    /// A node without a daemon stops its primary this way. A suspension uses up only one of the waits.
    void await(PostgresSettings settings) throws IOException, InterruptedException {
        for (long waited = HURRY_MILLIS; !server.process.awaitExit(HURRY_MILLIS); waited += HURRY_MILLIS) {
            hurry(settings);
            if (server.isSynchronousPrimary && waited >= PgPrimary.SHUTDOWN_MILLIS) {
                System.err.println("fci-copy: the primary's shutdown takes too long; killing it");
                server.kill();
            }
        }
    }

    private void hurry(PostgresSettings settings) throws IOException, InterruptedException {
        if (!settings.slots().isEmpty()) {
            server.abandonSlotClients();
        }
        server.abandonArchiver();
    }

    /// The checkpoint of a shutdown is the last record, so a standby that has a part of it has every commit.
    Optional<FinalPosition> finalPosition() throws InterruptedException {
        if (endingTerm.isEmpty()) {
            return Optional.empty();
        }
        try {
            return layout.shutdownCheckpoint().stream()
                    .mapToObj(start -> new FinalPosition(new CopyPosition(endingTerm.getAsLong(), start + 1),
                            FinalPosition.Persistence.ALWAYS))
                    .findAny();
        } catch (IOException e) {
            System.err.println("fci-copy: the final position is unknown: " + e.getMessage());
            return Optional.empty();
        }
    }
}
