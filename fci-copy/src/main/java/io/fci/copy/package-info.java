/// `fci-copy`, the program that runs one copy of replicated data. It runs as the server's user and under the lease, so
/// the daemon needs no access to the data, and the copy outlives a restart of the daemon.
///
/// ## A copy runs in its own program
///
/// The daemon is unprivileged and may restart. `fci-copy` has the server's user, keeps its connections, and dies with
/// the server at the end of the lease. Promotable OCF agents and DRBD would be further implementations of
/// `DriverVerbs`.
///
/// ## The drivers speak the wire protocols themselves
///
/// The PostgreSQL driver needs only simple queries over a Unix socket, which take about 100 lines.
///
/// - Rejected: the JDBC driver. It has no Unix sockets of its own, so it needs a further library or a password over
///   TCP, and it would add its classes to the memory and the start of every copy.
///
/// ## Managed settings are in a generated file
///
/// `ALTER SYSTEM` syncs its file during a failover, and a clone would inherit the values.
@NullMarked
package io.fci.copy;

import org.jspecify.annotations.NullMarked;
