/// The cluster's problems and their summary. Computed from the state for each reader, and never stored.
@NullMarked
package io.fci.core.health;

import org.jspecify.annotations.NullMarked;
