/// Streams committed changes to watchers from one bounded history.
@NullMarked
package io.fci.api.watch;

import org.jspecify.annotations.NullMarked;
