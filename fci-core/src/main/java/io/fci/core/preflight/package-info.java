/// Decides when a node checks prerequisites and probes resources, and which results it reports.
///
/// A group that leaves a node which is up waits for that node's probe. For addresses and processes, the owner probes
/// before it releases the group, which saves a log entry. A failure of that probe does not block the start: the node
/// has verified its own stop, and often fails the probe for the reason that the group left.
@NullMarked
package io.fci.core.preflight;

import org.jspecify.annotations.NullMarked;
