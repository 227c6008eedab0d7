package io.fci.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/// What the nodes of one cluster have in common.
///
/// @param directory holds the lease files
/// @param timeout bounds every wait of the kit
/// @param errors receives failures of background threads, which the test's thread then throws
record ClusterContext(SharedLog log, Instances instances, ResponseDropper dropper, Path directory, Duration timeout,
        SimulatedRequirements requirements, SimulatedCopies copies, Consumer<Throwable> errors) {}
