/// Tasks that run while this node is the leader: cluster initialisation and raising the feature level.
@NullMarked
package io.fci.consensus.ratis.leader;

import org.jspecify.annotations.NullMarked;
