/// Decides which node fences which, when, and in which steps. The daemon runs the fence agents.
@NullMarked
package io.fci.core.fencing;

import org.jspecify.annotations.NullMarked;
