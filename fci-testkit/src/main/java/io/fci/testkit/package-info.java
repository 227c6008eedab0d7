/// An FCI cluster inside the test's JVM: the real state machine and gRPC API over simulated machines. Start with
/// [io.fci.testkit.TestCluster] or [io.fci.testkit.FciExtension].
@NullMarked
package io.fci.testkit;

import org.jspecify.annotations.NullMarked;
