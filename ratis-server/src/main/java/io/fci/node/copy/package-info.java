/// The daemon's side of replicated data: it gives each local copy its goal, and proposes what the copy reports. The
/// decisions are in `core.replication`.
@NullMarked
package io.fci.node.copy;

import org.jspecify.annotations.NullMarked;
