/// Runs `fci-copy` with real servers on loopback, while the test plays the daemon and the log.
///
/// A [ServerTest] registers a [CopyGroup], and gives goals to each [TestCopy]. The [DiskMonitor] holds a process at a
/// file operation, which makes races deterministic. [CrashImages] records what a crash would leave at each step.
@NullMarked
package io.fci.copy.testing;

import org.jspecify.annotations.NullMarked;
