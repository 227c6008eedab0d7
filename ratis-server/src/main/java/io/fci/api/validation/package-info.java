/// Checks that need this node or its peers and so cannot be replicated rules. They run before a change is proposed.
@NullMarked
package io.fci.api.validation;

import org.jspecify.annotations.NullMarked;
