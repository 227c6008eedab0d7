/// What is plugged into Ratis at its points of extension, so that an entry waits for nothing but wires and disks. Knows nothing of FCI.
@NullMarked
package io.fci.raft.plugin;

import org.jspecify.annotations.NullMarked;
