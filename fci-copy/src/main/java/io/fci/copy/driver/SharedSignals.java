package io.fci.copy.driver;

import io.fci.core.replication.CopyStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// What a driver and the probes tell each other. It cannot wait for a [CopyObservation], because the driver's thread
/// may be blocked.
public final class SharedSignals {
    /// From the driver: a directory on each data volume in which the copy may create a file.
    public volatile List<Path> volumes = List.of();
    /// From the driver: the programs and configuration files that the next start needs.
    public volatile List<Path> startFiles = List.of();
    /// From the driver; see [CopyStatus#saving].
    public volatile boolean saving;
    /// From the driver: it has sent its server a request, which ends within a timeout. The probe resets it.
    public volatile boolean requestSent;

    /// A server that makes no progress meanwhile is not damaged.
    public volatile boolean volumeStalled;
    /// One of the [#volumes] that will soon be full.
    public volatile Optional<Path> nearlyFull = Optional.empty();
    /// One of the [#startFiles].
    public volatile Optional<Path> missingFile = Optional.empty();
}
