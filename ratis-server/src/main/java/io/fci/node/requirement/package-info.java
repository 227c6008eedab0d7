/// Checks the requirements of groups against this node, and reports changes to the log.
@NullMarked
package io.fci.node.requirement;

import org.jspecify.annotations.NullMarked;
