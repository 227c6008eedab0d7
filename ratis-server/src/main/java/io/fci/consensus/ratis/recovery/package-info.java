/// Offline recovery: begins a new era from this node's log or from a backup, or joins the era that another node began.
/// Runs as the daemon's user while the node is stopped.
@NullMarked
package io.fci.consensus.ratis.recovery;

import org.jspecify.annotations.NullMarked;
