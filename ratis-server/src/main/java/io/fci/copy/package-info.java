/// `fci-copy`, the program that runs one copy of replicated data. It runs as the server's user and under the lease, so
/// the daemon needs no access to the data, and the copy outlives a restart of the daemon.
@NullMarked
package io.fci.copy;

import org.jspecify.annotations.NullMarked;
