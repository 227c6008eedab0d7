/// The node daemon `fcid`: wiring only.
@NullMarked
package io.fci.server;

import org.jspecify.annotations.NullMarked;
