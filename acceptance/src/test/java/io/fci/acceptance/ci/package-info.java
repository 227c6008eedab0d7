/// The choice of end-to-end classes for a run of limited length.
@NullMarked
package io.fci.acceptance.ci;

import org.jspecify.annotations.NullMarked;
