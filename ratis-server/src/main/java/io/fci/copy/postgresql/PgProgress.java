package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyDriver;

/// Watches the replay of a server that accepts no connection.
final class PgProgress {
    private static final long LOOK_MILLIS = 1_000;
    /// The server logs each connection that it refuses.
    private static final long MAX_PAUSE_MILLIS = 500;

    private long began = -1;
    private long lookedAt;
    private long movedAt;
    private String file = "";

    /// For how long it has stayed in one WAL file.
    long stalledMillis(PgServer server, long now) {
        if (began < 0) {
            began = now;
            lookedAt = now;
            movedAt = now;
        }
        if (now - lookedAt >= LOOK_MILLIS) {
            var next = server.replayedFile();
            movedAt = next.isEmpty() || !next.equals(file) ? now : movedAt;
            lookedAt = now;
            file = next;
        }
        return lookedAt - movedAt;
    }

    long pause(long now) {
        return Math.clamp((now - began) / 4, CopyDriver.BUSY_MILLIS, MAX_PAUSE_MILLIS);
    }
}
