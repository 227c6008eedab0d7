/// Derives one node's orders from the state, and the steps that bring the machine in line with them. No two nodes are
/// ever ordered to run the same group. The daemon and the simulator carry out the steps.
@NullMarked
package io.fci.core.reconcile;

import org.jspecify.annotations.NullMarked;
