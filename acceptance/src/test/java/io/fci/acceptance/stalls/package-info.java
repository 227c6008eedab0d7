/// Pauses of machines, clocks, networks and disks: what rides through them, and what must not.
@NullMarked
package io.fci.acceptance.stalls;

import org.jspecify.annotations.NullMarked;
