/// The audit log of a host: JSON lines in the directory `audit` of its data directory.
///
/// - Every host derives `changes.log` from the entries that it applies, so those records are as durable as the changes.
/// - A node records logins, backups, reads of secrets and refusals when it serves them, and sends the records to all
///   other hosts. A witness only sends.
/// - Callers only queue a record. A slow or full disk and a silent peer therefore delay nothing; their queues overflow,
///   and the number of dropped records is recorded.
/// - Refusals have their own file and their own rate limit, because anyone on the network can cause them.
/// - Rejected: Logback's rolling file. It neither syncs nor reports a failed write to its caller, so the position in
///   the Raft log could pass a record that was never stored.
@NullMarked
package io.fci.audit;

import org.jspecify.annotations.NullMarked;
