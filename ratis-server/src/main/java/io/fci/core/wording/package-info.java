/// The text that users read for coded messages. Replicated rules never use it.
@NullMarked
package io.fci.core.wording;

import org.jspecify.annotations.NullMarked;
