/// Decides when another node is lost and when this node needs a new incarnation. Observations and the time come in,
/// actions come out, so the daemon and the simulator run the same logic.
@NullMarked
package io.fci.core.liveness;

import org.jspecify.annotations.NullMarked;
