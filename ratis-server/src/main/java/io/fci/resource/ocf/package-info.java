/// Tells which OCF agents nodes have, and what an agent says of itself.
///
/// Promise: only the agent that is asked for is run, and few at once. Deliberately absent: what agents do for resources: the
/// guard runs them then, as it runs every process.
@NullMarked
package io.fci.resource.ocf;

import org.jspecify.annotations.NullMarked;
