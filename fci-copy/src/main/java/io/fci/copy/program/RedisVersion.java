package io.fci.copy.program;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The major versions of Redis and Valkey on which the driver tests run; see `scripts/lib/servers.sh`.
final class RedisVersion {
    private static final List<String> TESTED = List.of("Redis 7", "Redis 8", "Valkey 8", "Valkey 9");

    private RedisVersion() {}

    /// The product and major version of a server with this `INFO`, if it is not among them.
    static Optional<String> untested(Map<String, String> info) {
        // Valkey also reports the version of Redis from which it was forked.
        var version = info.containsKey("valkey_version")
                ? "Valkey " + info.get("valkey_version")
                : "Redis " + info.getOrDefault("redis_version", "of an unknown version");
        return Optional.of(version.replaceFirst("\\..*", "")).filter(major -> !TESTED.contains(major));
    }
}
