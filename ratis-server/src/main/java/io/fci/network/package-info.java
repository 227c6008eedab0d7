/// The networks that this machine is attached to.
@NullMarked
package io.fci.network;

import org.jspecify.annotations.NullMarked;
