/// The Ratis configuration and timeouts, and the error for a replica that cannot start.
@NullMarked
package io.fci.consensus.ratis.settings;

import org.jspecify.annotations.NullMarked;
