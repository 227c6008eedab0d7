/// Facts derived from the state, such as the summary state of a group. They are computed, never stored.
@NullMarked
package io.fci.core.status;

import org.jspecify.annotations.NullMarked;
