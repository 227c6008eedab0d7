package io.fci.transport.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;

/// Until when a certificate is good, in words that change only when something happens: they go through the log.
///
/// @param endMillis Unix time
record Term(long endMillis) {
    private static final Duration WARNING = Duration.ofDays(30);
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm 'UTC'")
            .withZone(ZoneOffset.UTC);

    static Term of(X509Certificate certificate) {
        return new Term(certificate.getNotAfter().getTime());
    }

    /// Empty while there is plenty of time.
    ///
    /// @param whose what ends
    /// @param file where a new one is to be put
    Optional<String> concern(String whose, Path file, long nowMillis) {
        return ended(nowMillis)
                .map(ended -> whose + " " + ended + ": new connections can be refused; install a new one as "
                        + file)
                .or(() -> endMillis - nowMillis < WARNING.toMillis()
                        ? Optional.of(whose + " " + this + "; install a new one as " + file + " before then")
                        : Optional.empty());
    }

    /// Empty: it has not.
    Optional<String> ended(long nowMillis) {
        return nowMillis > endMillis ? Optional.of("expired on " + time()) : Optional.empty();
    }

    @Override
    public String toString() {
        return "expires on " + time();
    }

    private String time() {
        return TIME.format(Instant.ofEpochMilli(endMillis));
    }
}
