/// Cluster-wide tasks: leadership, failure detection and fencing. The core decides; these packages carry it out.
@NullMarked
package io.fci.cluster;

import org.jspecify.annotations.NullMarked;
