package io.fci.copy.program;

import java.util.Map;
import java.util.Optional;

/// Recognises from Redis's `INFO` a full synchronisation that starts again and again. Redis begins one by itself
/// whenever the primary's backlog is too short, and gives a standby no reason when the primary drops it.
final class RedisFullSyncs {
    /// A standby that the primary has dropped during the load is connected until it has read what was sent.
    static final long STABLE_MILLIS = 10_000;

    private int attempts;
    private boolean receiving;
    private long receivedBytes;
    private long disconnectedAt;

    /// @return a remark for the status, unless the server streams
    Optional<String> observe(Map<String, String> info, long nowMillis) {
        boolean receives = "1".equals(info.get("master_sync_in_progress"));
        long bytes = RedisSettings.number(info, "master_sync_read_bytes");
        if (receives && (!receiving || bytes < receivedBytes)) {
            attempts++;
        }
        receiving = receives;
        receivedBytes = bytes;
        if ("up".equals(info.get("master_link_status"))) {
            attempts = nowMillis - disconnectedAt < STABLE_MILLIS ? attempts : 0;
            return Optional.empty();
        }
        disconnectedAt = nowMillis;
        return attempts > 1
                ? Optional.of("its full synchronisation has started " + attempts + " times; the primary's log says"
                        + " whether client-output-buffer-limit is too low")
                : Optional.of("it is receiving all of the primary's data").filter(_ -> receives);
    }
}
