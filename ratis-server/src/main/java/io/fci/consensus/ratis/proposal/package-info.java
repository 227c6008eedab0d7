/// Routes proposals and read barriers to the leader, and batches them into log entries.
@NullMarked
package io.fci.consensus.ratis.proposal;

import org.jspecify.annotations.NullMarked;
