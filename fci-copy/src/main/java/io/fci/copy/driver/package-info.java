/// What every driver of replicated data implements, and the tools that they share.
@NullMarked
package io.fci.copy.driver;

import org.jspecify.annotations.NullMarked;
