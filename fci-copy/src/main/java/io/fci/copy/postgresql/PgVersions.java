package io.fci.copy.postgresql;

import io.fci.copy.driver.CopyFailure;
import java.io.IOException;
import java.util.Optional;

/// The major versions with which the driver tests pass.
final class PgVersions {
    static final int OLDEST = 15;
    static final int NEWEST = 18;

    private PgVersions() {}

    /// A sentence for status, if this major version is a later one.
    static Optional<String> untested(int version) {
        return Optional.of("FCI has not been tested with PostgreSQL " + version).filter(_ -> version > NEWEST);
    }

    static void requireTested(PgLayout layout) throws CopyFailure, IOException, InterruptedException {
        var untested = untested(layout.version());
        if (untested.isPresent()) {
            throw new CopyFailure(untested.get() + "; use a version from " + OLDEST + " to " + NEWEST
                    + ", or set replication.allow_untested_version");
        }
    }
}
