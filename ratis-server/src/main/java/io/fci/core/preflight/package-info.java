/// Decides when a node checks prerequisites and probes resources, and which results it reports.
@NullMarked
package io.fci.core.preflight;

import org.jspecify.annotations.NullMarked;
