/// Decides when this node may vote, and detects a cluster that cannot elect a leader.
@NullMarked
package io.fci.consensus.ratis.election;

import org.jspecify.annotations.NullMarked;
