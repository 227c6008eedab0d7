/// The interface to the replicated log: propose, read, follow. A proposal has an outcome only after a quorum has stored
/// it and this node has applied it. Callers see neither the leader nor Ratis.
@NullMarked
package io.fci.consensus;

import org.jspecify.annotations.NullMarked;
