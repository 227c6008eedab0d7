/// Explains where a group runs, what it waits for and what happens next, from the verdicts that placement uses.
@NullMarked
package io.fci.core.explain;

import org.jspecify.annotations.NullMarked;
