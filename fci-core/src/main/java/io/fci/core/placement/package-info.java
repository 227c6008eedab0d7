/// Decides which nodes may run a group, which one is chosen, and when it fails back or is retried. A new placement
/// rule goes into `Verdicts`, so that decisions and explanations cannot disagree.
@NullMarked
package io.fci.core.placement;

import org.jspecify.annotations.NullMarked;
