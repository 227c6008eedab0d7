/// The messages between the daemon and `fci-copy`. A copy may outlive an upgrade of the daemon, so a field is only
/// ever added, and unknown ones are ignored.
@NullMarked
package io.fci.copy.wire;

import org.jspecify.annotations.NullMarked;
