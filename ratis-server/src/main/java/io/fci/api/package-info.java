/// The public API on a node: gRPC services over the journal. The only user of gRPC's server side for it.
///
/// Promise: any node answers any call; an answer to a change means that a majority has it; every failure is one sentence
/// with a stable reason, made in one place. Deliberately absent: decisions about groups (the core makes them), and
/// knowledge of who leads beyond telling it.
///
/// ## Request IDs are part of the replicated state
///
/// The state stores each request ID with the revision, operation and version of its first response. It does not store
/// the group itself, because 10,000 groups of 480 kB would not fit. Nor does it store rejections, unless the caller
/// asks for a final answer: they changed nothing, so a caller can fix the cause and use the ID again.
///
/// - Rejected: the Ratis retry cache. It is in memory only and expires after 60 s.
///
/// ## Masked updates are merged in the state machine
///
/// - Rejected: merging on the API node, and again after each conflict. That starved writers on a busy group.
///
/// ## Reporting commands hide group secrets; the API and `fci get` do not
///
/// Programs and scripts written for the first release read groups and write them elsewhere. This applies to the role
/// `admin`; for lower roles the server redacts all values (`docs/security.md`).
///
/// - Rejected: replacing values with `***`. After a group or resource is renamed in a file, FCI could not tell which
///   value the placeholder stands for.
/// - Rejected: a hash. Short passwords could be brute-forced.
@NullMarked
package io.fci.api;

import org.jspecify.annotations.NullMarked;
