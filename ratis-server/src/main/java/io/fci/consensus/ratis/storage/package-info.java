/// The data directory: lock, format marker, snapshots and disk monitoring.
@NullMarked
package io.fci.consensus.ratis.storage;

import org.jspecify.annotations.NullMarked;
