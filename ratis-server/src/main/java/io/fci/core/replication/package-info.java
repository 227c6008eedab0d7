/// What a node tells its copy of replicated data to do, and what it proposes from the status of that copy.
@NullMarked
package io.fci.core.replication;

import org.jspecify.annotations.NullMarked;
